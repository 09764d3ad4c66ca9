package io.muster.api.v3.auth;

import io.muster.common.flags.Durations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The value of `--auth-token`.
public sealed interface TokenOptions {
    /// Only certificates identify v3 users.
    record NoTokens() implements TokenOptions {}

    record SimpleType() implements TokenOptions {}

    record JwtType(JwtKeys keys, Duration ttl) implements TokenOptions {}

    /// Parses the value and reads its key files.
    ///
    /// @throws IllegalArgumentException with the reason and the remedy
    static TokenOptions read(String text) {
        String[] parts = text.split(",", -1);
        Map<String, String> options = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] pair = parts[i].split("=", -1);
            if (pair.length != 2 || options.put(pair[0], pair[1]) != null) {
                throw new IllegalArgumentException(
                        "the option \"" + parts[i] + "\" is malformed or repeated; write each once, as NAME=VALUE");
            }
        }
        return switch (parts[0]) {
            case "" -> new NoTokens();
            // etcd ignores the options of simple tokens.
            case "simple" -> new SimpleType();
            case "jwt" -> jwt(options);
            default ->
                throw new IllegalArgumentException("the type \"" + parts[0] + "\" is unknown; use simple or jwt");
        };
    }

    private static TokenOptions jwt(Map<String, String> options) {
        for (String name : options.keySet()) {
            if (!List.of("sign-method", "pub-key", "priv-key", "ttl").contains(name)) {
                throw new IllegalArgumentException(
                        "the option \"" + name + "\" is unknown; use sign-method, pub-key, priv-key and ttl");
            }
        }
        String text = options.getOrDefault("ttl", "");
        Duration ttl = Durations.parse(text.isEmpty() ? "5m" : text, Durations.GO_MAX)
                .filter(Duration::isPositive)
                .orElseThrow(() -> new IllegalArgumentException(
                        "ttl=" + text + " is not a positive duration; use one such as 10m"));
        return new JwtType(
                JwtKeys.read(
                        options.getOrDefault("sign-method", ""),
                        file(options.get("pub-key")),
                        file(options.get("priv-key"))),
                ttl);
    }

    private static @Nullable Path file(@Nullable String name) {
        return name == null || name.isEmpty() ? null : Path.of(name);
    }
}
