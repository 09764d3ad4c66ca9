package io.muster.discovery.edge;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The beginning of tokens' URLs. It comes from the configuration, else from a trusted proxy, else from the
/// request's host, else from the listen address. It is never stored, so a client can mislead only itself.
///
/// @param configured without a final slash
/// @param own a URL that works at least from the server's own machine
public record PublicUrl(Optional<String> configured, Supplier<String> own) {
    /// The URL for the sender of a request.
    ///
    /// @param attribute reads an attribute of the request
    public String of(Function<String, @Nullable Object> attribute) {
        return configured.or(() -> ProxyHeaders.calledUrl(attribute)).orElseGet(own);
    }
}
