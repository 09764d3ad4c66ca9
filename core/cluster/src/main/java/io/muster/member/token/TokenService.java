package io.muster.member.token;

import java.util.concurrent.CompletableFuture;

/// One token at a discovery service of either protocol.
///
/// No method blocks. Each is one attempt with a time limit, and its future completes on any thread, or fails with a
/// [TokenFailure].
public interface TokenService {
    /// Reads all keys, not necessarily at one instant. An unknown token has none.
    CompletableFuture<TokenState> read();

    /// Reads one key.
    CompletableFuture<TokenValue> read(TokenKey key);

    /// Writes a key, unless it has changed since it was read, and returns its new content.
    CompletableFuture<TokenValue> replace(TokenValue before, String text);

    /// Deletes a key, unless it has changed since it was read.
    CompletableFuture<Void> delete(TokenValue before);

    /// Asks Muster's service to carry out a signed [TokenClaim].
    ///
    /// @return false if the service has no such request, and has changed nothing
    CompletableFuture<Boolean> claim(String text);
}
