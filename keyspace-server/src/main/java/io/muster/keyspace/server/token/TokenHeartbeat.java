package io.muster.keyspace.server.token;

import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.keyspace.server.succession.HeartbeatStore;
import io.muster.member.token.PublicationRules;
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
        var expected = new TokenValue(TokenKey.HEARTBEAT, before.text(), Long.parseLong(before.version()));
        return requirePermission(before, text)
                .thenCompose(_ -> service.replace(expected, text))
                .thenApply(written -> Optional.of(content(written)))
                .exceptionally(thrown -> {
                    TokenFailure failure = TokenFailure.of(thrown);
                    if (failure.kind() == Kind.UNSUPPORTED) {
                        throw new TokenFailure(
                                Kind.UNSUPPORTED,
                                "the service cannot store it, and needs an upgrade if it is a discovery-server of 0.3.0: "
                                        + failure.reason());
                    }
                    if (failure.kind() != Kind.OVERTAKEN) {
                        throw failure;
                    }
                    return Optional.empty();
                });
    }

    // An etcd stores anything, also at another cluster's token, or at one whose watchers still wait for members.
    private CompletableFuture<Void> requirePermission(Content before, String text) {
        if (SignedHeartbeat.parse(text)
                .filter(next -> next.continues(before.text()))
                .isPresent()) {
            return CompletableFuture.completedFuture(null);
        }
        return service.read()
                .thenAccept(state -> new PublicationRules(state).heartbeat(text).ifPresent(objection -> {
                    throw objection;
                }));
    }

    private static Content content(TokenValue value) {
        return new Content(value.text(), Long.toString(value.index()));
    }
}
