package io.muster.keyspace.server.token;

import io.muster.keyspace.server.succession.HeartbeatStore;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenFailure.Kind;
import io.muster.member.token.TokenKey;
import io.muster.member.token.TokenService;
import io.muster.member.token.TokenValue;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The cluster's heartbeat in a key of its discovery token.
public record TokenHeartbeat(TokenService service) implements HeartbeatStore {
    @Override
    public String name() {
        return "the discovery token";
    }

    @Override
    public CompletableFuture<Content> read() {
        return service.read(TokenKey.HEARTBEAT).thenApply(TokenHeartbeat::content);
    }

    @Override
    public CompletableFuture<Optional<Content>> replace(Content before, String text) {
        return service.replace(
                        new TokenValue(TokenKey.HEARTBEAT, before.text(), Long.parseLong(before.version())), text)
                .thenApply(written -> Optional.of(content(written)))
                .exceptionally(thrown -> {
                    TokenFailure failure = TokenFailure.of(thrown);
                    if (failure.kind() != Kind.OVERTAKEN) {
                        throw failure;
                    }
                    return Optional.empty();
                });
    }

    private static Content content(TokenValue value) {
        return new Content(value.text(), Long.toString(value.index()));
    }
}
