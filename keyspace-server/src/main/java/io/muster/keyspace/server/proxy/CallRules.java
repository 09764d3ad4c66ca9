package io.muster.keyspace.server.proxy;

import io.muster.api.v3.gateway.GatewayPaths;
import java.util.Optional;

/// Decides which v3 calls a proxy forwards by gRPC or on a WebSocket.
///
/// @param readonly whether to forward only the methods that a read-only gateway has
record CallRules(boolean readonly) {
    /// Why calls of a method are not forwarded, with the remedy.
    ///
    /// @param method the service with its package, a slash, and the method
    Optional<String> refusal(String method) {
        return readonly && !GatewayPaths.isReadMethod(method)
                ? Optional.of("this server is a read-only proxy (--proxy readonly), which does not forward " + method
                        + "; use the client URL of a member")
                : Optional.empty();
    }
}
