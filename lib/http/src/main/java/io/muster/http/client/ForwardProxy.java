package io.muster.http.client;

import java.net.URI;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.client.BasicAuthentication.BasicResult;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.HttpProxy;
import org.eclipse.jetty.client.Origin;
import org.eclipse.jetty.http.HttpHeader;

/// A proxy of [ProxyRules], as Jetty's client uses it.
final class ForwardProxy extends HttpProxy {
    private final ProxyRules proxies;
    private final URI url;

    private ForwardProxy(ProxyRules proxies, URI url, Authority authority) {
        boolean secure = url.getScheme().equals("https");
        super(new Origin.Address(authority.host(), authority.port(secure)), secure);
        this.proxies = proxies;
        this.url = url;
    }

    static void addTo(HttpClient client, ProxyRules proxies) {
        Stream.of(proxies.plain(), proxies.secure())
                .filter(Objects::nonNull)
                .distinct()
                .forEach(url -> Authority.of(url).ifPresent(authority -> {
                    ForwardProxy proxy = new ForwardProxy(proxies, url, authority);
                    client.getProxyConfiguration().addProxy(proxy);
                    proxy.introduce(client);
                }));
    }

    @Override
    public boolean matches(Origin origin) {
        Origin.Address address = origin.getAddress();
        String host = address.getHost().replaceAll("[\\[\\]]", "");
        return url.equals(proxies.to(origin.isSecure(), host, address.getPort()));
    }

    private void introduce(HttpClient client) {
        UrlLogin.of(url)
                .map(login -> new BasicResult(getURI(), HttpHeader.PROXY_AUTHORIZATION, login.user(), login.password()))
                .ifPresent(client.getAuthenticationStore()::addAuthenticationResult);
    }
}
