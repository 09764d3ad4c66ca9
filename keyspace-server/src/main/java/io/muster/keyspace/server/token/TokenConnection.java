package io.muster.keyspace.server.token;

import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenValue;
import java.util.List;

/// The requests of a [TokenService] in one discovery protocol. They block, and throw a [TokenFailure].
interface TokenConnection extends AutoCloseable {
    TokenValue read(TokenKey key) throws InterruptedException;

    /// The registrations, in the order of their creation.
    List<TokenValue> list() throws InterruptedException;

    TokenValue replace(TokenValue before, String text) throws InterruptedException;

    void delete(TokenValue before) throws InterruptedException;

    boolean claim(String text) throws InterruptedException;

    @Override
    void close();
}
