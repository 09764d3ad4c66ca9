package io.muster.agent.datasource;

import io.muster.cloudconfig.KeySource;
import io.muster.cloudconfig.report.Quoted;
import io.muster.http.client.ProxyRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Fetches the public keys of `coreos-ssh-import-*`.
public final class KeyServers {
    private static final Pattern KEY = Pattern.compile("(\\S.*\\s)?(sk-|ssh-|ecdsa-)\\S++ ++[A-Za-z0-9+/=]++( .*)?");
    private static final int MAX_KEY_LENGTH = 16 << 10;

    private final Map<String, String> environment;
    private RetryPolicy retries;

    /// Creates a client.
    ///
    /// @param environment names proxies, and another GitHub server in `GITHUB_API_URL`
    public KeyServers(Map<String, String> environment, RetryPolicy retries) {
        this.environment = Map.copyOf(environment);
        this.retries = retries;
    }

    /// The keys of a source, which responds in GitHub's JSON format or with one key per line.
    public List<String> fetch(KeySource source) throws FetchFailed, InterruptedException {
        String url = url(source);
        String body = new String(
                        get(url).orElseThrow(() -> new FetchFailed(url + " was not found; correct the name or URL")),
                        StandardCharsets.UTF_8)
                .strip();
        List<String> keys = body.startsWith("[")
                ? Json.object("{\"keys\":" + body + "}", url)
                        .path("keys")
                        .valueStream()
                        .map(entry -> entry.path("key").asText().strip())
                        .toList()
                : body.lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        for (String key : keys) {
            if (key.length() > MAX_KEY_LENGTH
                    || key.lines().count() != 1
                    || !KEY.matcher(key).matches()) {
                throw new FetchFailed(
                        "%s returned %s, which is not a public key; correct the URL".formatted(url, Quoted.of(key)));
            }
        }
        return keys;
    }

    private Optional<byte[]> get(String url) throws FetchFailed, InterruptedException {
        try (HttpFetch http = new HttpFetch(retries, ProxyRules.of(environment))) {
            // GitHub rejects requests without this header
            return http.with("User-Agent", "muster").get(url);
        } catch (FetchFailed e) {
            // an offline machine waits for its network once, not once per source
            retries = new RetryPolicy(1, retries.first(), retries.longest(), retries.timeout());
            throw e;
        }
    }

    private String url(KeySource source) throws FetchFailed {
        return switch (source) {
            case KeySource.Url url -> url.url();
            case KeySource.GitHub github -> {
                if (!github.login().matches("[\\w-]+")) {
                    throw new FetchFailed(
                            "%s is not a GitHub user name; give the name alone".formatted(Quoted.of(github.login())));
                }
                yield "%s/users/%s/keys"
                        .formatted(
                                environment
                                        .getOrDefault("GITHUB_API_URL", "https://api.github.com")
                                        .replaceFirst("/+$", ""),
                                github.login());
            }
        };
    }
}
