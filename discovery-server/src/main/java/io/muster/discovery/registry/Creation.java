package io.muster.discovery.registry;

import java.util.Optional;

/// The result of a request for a token with a chosen ID. Only [Created] has changed the token.
public sealed interface Creation {
    record Created(Registry.IssuedToken issued) implements Creation {}

    /// The token exists as it was asked for.
    record Exists(Registry.IssuedToken issued) implements Creation {}

    /// The ID is in use in another way.
    record Conflict(String reason) implements Creation {}

    /// The token has expired or was deleted, and its cluster may still run.
    record Retired(String reason) implements Creation {}

    /// The token would be new, and the client may create no more.
    ///
    /// @param seconds until it may again
    record OverQuota(String reason, long seconds) implements Creation {}

    /// A client's limit of new tokens.
    interface Quota {
        /// Counts a token, or refuses it.
        Optional<OverQuota> take();
    }
}
