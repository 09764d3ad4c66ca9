package io.muster.backup.store;

import io.muster.http.client.Authority;
import io.muster.http.client.ProxyRules;
import io.muster.http.client.UrlLogin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/// The HTTP clients for S3 and STS, with the machine's proxies and CAs. The SDK's own clients read only
/// `http_proxy`, and no domain in `no_proxy`.
public final class S3Connections implements SdkHttpService {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);

    /// The sources of credentials create their clients of STS, and take no other setting for them.
    static void useForCredentials() {
        System.setProperty(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), S3Connections.class.getName());
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        try {
            return builder(S3Settings.trustManagers(), ProxyRules.of(System.getenv()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Apache5HttpClient.Builder builder(TrustManager[] trust, ProxyRules proxies) {
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(READ_TIMEOUT)
                .tlsTrustManagersProvider(() -> trust);
        // The JVM's own setting outranks the variables.
        return System.getProperty("http.proxyHost") != null
                ? builder
                : builder.proxyConfiguration(ProxyConfiguration.builder()
                                .useEnvironmentVariableValues(false)
                                .useSystemPropertyValues(false)
                                .build())
                        .httpRoutePlanner(new Routes(proxies))
                        .credentialsProvider(passwords(proxies));
    }

    private static BasicCredentialsProvider passwords(ProxyRules proxies) {
        var passwords = new BasicCredentialsProvider();
        Stream.of(proxies.plain(), proxies.secure()).filter(Objects::nonNull).forEach(proxy -> UrlLogin.of(proxy)
                .ifPresent(login -> passwords.setCredentials(
                        new AuthScope(host(proxy)),
                        new UsernamePasswordCredentials(
                                login.user(), login.password().toCharArray()))));
        return passwords;
    }

    private static HttpHost host(URI proxy) {
        Authority authority = Authority.of(proxy).orElseThrow();
        return new HttpHost(proxy.getScheme(), authority.host(), authority.port(Authority.isSecure(proxy)));
    }

    private static final class Routes extends DefaultRoutePlanner {
        private final ProxyRules proxies;

        Routes(ProxyRules proxies) {
            super(null);
            this.proxies = proxies;
        }

        @Override
        protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
            boolean secure = target.getSchemeName().equals("https");
            int port = target.getPort() >= 0 ? target.getPort() : secure ? 443 : 80;
            return Optional.ofNullable(proxies.to(secure, target.getHostName().replaceAll("[\\[\\]]", ""), port))
                    .map(S3Connections::host)
                    .orElse(null);
        }
    }
}
