package io.muster.keyspace.server.succession;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SigningKey;
import io.muster.keyspace.server.succession.HeartbeatReading.Absent;
import io.muster.keyspace.server.succession.HeartbeatReading.Present;
import io.muster.keyspace.server.succession.HeartbeatReading.Readout;
import io.muster.keyspace.server.succession.HeartbeatReading.Unreadable;
import io.muster.keyspace.server.succession.HeartbeatReading.Unverified;
import io.muster.keyspace.server.succession.HeartbeatStore.Content;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A cluster's signed heartbeat, with compare-and-swap. No method blocks, and no future fails. A future
/// completes on any thread.
public final class HeartbeatRegister {
    private final HeartbeatStore store;
    private final Supplier<List<SigningKey>> keys;

    private HeartbeatRegister(HeartbeatStore store, Supplier<List<SigningKey>> keys) {
        this.store = store;
        this.keys = keys;
    }

    /// A register that signs with the server's current secrets, which a rotation changes.
    public static HeartbeatRegister of(HeartbeatStore store, Supplier<SecretRing> secrets) {
        return new HeartbeatRegister(store, () -> secrets.get().heartbeatKeys());
    }

    /// The same register for a member that also has its token's credential.
    ///
    /// @param credential the text of a `TokenCredential`; empty while there is none
    public HeartbeatRegister withCredential(Supplier<String> credential) {
        return new HeartbeatRegister(store, () -> Stream.concat(
                        keys.get().stream(),
                        Stream.of(credential.get())
                                .filter(text -> !text.isEmpty())
                                .map(SigningKey::new))
                .toList());
    }

    /// The place's name in messages, such as "the discovery token".
    public String name() {
        return store.name();
    }

    public CompletableFuture<HeartbeatReading> read() {
        return store.read().thenApply(this::verify).exceptionally(thrown -> new Unreadable(reason(thrown)));
    }

    /// Writes a heartbeat, unless the register has changed since that reading.
    public CompletableFuture<HeartbeatWrite> replace(Readout expected, ClusterHeartbeat next) {
        String text = SignedHeartbeat.write(next, expected.content().text(), keys.get());
        if (SignedHeartbeat.parse(text).isEmpty()) {
            return CompletableFuture.completedFuture(new HeartbeatWrite.Failed(
                    "the heartbeat has no history, or exceeds " + SignedHeartbeat.BYTES_MAX + " bytes"));
        }
        return store.replace(expected.content(), text)
                .thenApply(written -> written.<HeartbeatWrite>map(
                                content -> new HeartbeatWrite.Written(new Present(next, content)))
                        .orElseGet(HeartbeatWrite.Overtaken::new))
                .exceptionally(thrown -> new HeartbeatWrite.Failed(reason(thrown)));
    }

    /// Whether the reading names exactly this server's keys, which change with a rotation.
    boolean hasAllSignatures(Readout reading) {
        return SignedHeartbeat.parse(reading.content().text())
                .filter(found -> found.keys().equals(publicKeys()))
                .isPresent();
    }

    private List<String> publicKeys() {
        return keys.get().stream().map(SigningKey::publicKey).toList();
    }

    private HeartbeatReading verify(Content content) {
        if (content.text().isEmpty()) {
            return new Absent(content);
        }
        Optional<SignedHeartbeat> found = SignedHeartbeat.parse(content.text());
        if (found.isEmpty()) {
            return new Unverified("the heartbeat is malformed, or was written by a later release", content);
        }
        return found.get().isSignedByAny(publicKeys())
                ? new Present(found.get().heartbeat(), content)
                : new Unverified("the heartbeat is not signed with this server's cluster secret", content);
    }

    static String reason(Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }
}
