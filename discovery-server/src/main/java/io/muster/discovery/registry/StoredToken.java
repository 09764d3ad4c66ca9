package io.muster.discovery.registry;

import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Node;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenService;
import io.muster.member.token.TokenState;
import io.muster.member.token.TokenValue;
import java.util.concurrent.CompletableFuture;

/// A token's keys in the service's storage, without the rules for clients. Every method waits for the keyspace,
/// and returns a completed future.
record StoredToken(BlockingKeyspace keyspace, Token token) implements TokenService {
    private interface Access<T> {
        T run() throws RegistryUnavailable;
    }

    @Override
    public CompletableFuture<TokenState> read() {
        return complete(() -> TokenContents.read(token, keyspace).keys());
    }

    @Override
    public CompletableFuture<TokenValue> read(TokenKey key) {
        return complete(() -> keyspace.find(token.key(key))
                .map(event -> TokenContents.value(key, event.node()))
                .orElseGet(() -> TokenValue.absent(key)));
    }

    @Override
    public CompletableFuture<TokenValue> replace(TokenValue before, String text) {
        return complete(() -> TokenContents.value(before.key(), change(replacement(token, before, text))));
    }

    @Override
    public CompletableFuture<Void> delete(TokenValue before) {
        var command = new Command.CompareAndDelete(token.key(before.key()), new Condition("", before.index()));
        return complete(() -> change(command)).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Boolean> claim(String text) {
        return CompletableFuture.completedFuture(false);
    }

    /// The write that fails if the key has changed since it was read.
    static KeyCommand replacement(Token token, TokenValue before, String text) {
        Key key = token.key(before.key());
        return before.exists()
                ? new Command.CompareAndSwap(key, text, null, new Condition("", before.index()), false)
                : new Command.Create(key, false, text, null);
    }

    private Node change(KeyCommand command) throws RegistryUnavailable {
        return switch (keyspace.submit(command)) {
            case Event event -> event.node();
            case Failure _ -> throw new TokenFailure(TokenFailure.Kind.OVERTAKEN, "another change came first");
        };
    }

    private static <T> CompletableFuture<T> complete(Access<T> access) {
        try {
            return CompletableFuture.completedFuture(access.run());
        } catch (RegistryUnavailable e) {
            return CompletableFuture.failedFuture(
                    new TokenFailure(TokenFailure.Kind.UNAVAILABLE, String.valueOf(e.getMessage())));
        } catch (TokenFailure e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
