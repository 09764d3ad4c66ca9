package io.muster.agent.datasource;

import io.muster.cloudconfig.document.Addresses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata service of EC2 and of compatible platforms, version 2009-04-04.
///
/// The requests carry a session token (IMDSv2). Services that give none are asked without a token.
public final class Ec2 implements Datasource {
    /// The address on every instance.
    public static final String ADDRESS = "http://169.254.169.254/";

    private static final String VERSION = "2009-04-04/";
    private static final String TTL = "X-aws-ec2-metadata-token-ttl-seconds";
    private static final String TOKEN = "X-aws-ec2-metadata-token";
    private static final String TTL_SECONDS = "21600";

    // a service behind one network hop too many never answers
    private static final Duration TOKEN_LIMIT = Duration.ofSeconds(2);

    private final String root;
    private final HttpFetch plain;
    private @Nullable HttpFetch session;

    public Ec2(String url, HttpFetch http) {
        this.root = MetadataService.withSlash(url);
        this.plain = http;
    }

    @Override
    public String name() {
        return "EC2 metadata service " + root;
    }

    /// Whether the service answers, with a token or without. The first successful way is kept: a token is valid
    /// for six hours, longer than a boot.
    @Override
    public synchronized boolean isAvailable() throws InterruptedException {
        HttpFetch http = open();
        boolean answers = http.answers(root + VERSION);
        session = answers ? http : null;
        return answers;
    }

    @Override
    public byte[] userData() throws FetchFailed, InterruptedException {
        return http().get(root + VERSION + "user-data").orElse(new byte[0]);
    }

    /// The meta-data. The keys come first, so that they are known even when a later request fails.
    @Override
    public Metadata metadata() throws FetchFailed, InterruptedException {
        List<String> keys = keys();
        try {
            String hostname = first("hostname");
            Addresses addresses =
                    new Addresses(Ip.normal(first("public-ipv4")), Ip.normal(first("local-ipv4")), null, null);
            return new Metadata(hostname.split(" ", -1)[0], keys, addresses, null);
        } catch (FetchFailed e) {
            throw e.withPartial(new Metadata(null, keys, Addresses.NONE, null));
        }
    }

    private List<String> keys() throws FetchFailed, InterruptedException {
        List<String> keys = new ArrayList<>();
        for (String line : attribute("public-keys").lines().toList()) {
            int equals = line.indexOf('=');
            if (equals < 0) {
                throw new FetchFailed("%s: '%s' is not the number and name of a key".formatted(name(), line));
            }
            keys.add(first("public-keys/" + line.substring(0, equals) + "/openssh-key"));
        }
        return keys;
    }

    private String first(String name) throws FetchFailed, InterruptedException {
        return attribute(name).lines().findFirst().orElse("");
    }

    private String attribute(String name) throws FetchFailed, InterruptedException {
        return http().text(root + VERSION + "meta-data/" + name);
    }

    private synchronized HttpFetch http() throws InterruptedException {
        HttpFetch known = session;
        if (known == null) {
            known = open();
            session = known;
        }
        return known;
    }

    private HttpFetch open() throws InterruptedException {
        try {
            return plain.put(root + "latest/api/token", TTL, TTL_SECONDS, TOKEN_LIMIT)
                    .filter(token -> token.matches("[\\x21-\\x7e]+"))
                    .map(token -> plain.with(TOKEN, token))
                    .orElse(plain);
        } catch (FetchFailed e) {
            // the URL is invalid, which the next request reports
            return plain;
        }
    }
}
