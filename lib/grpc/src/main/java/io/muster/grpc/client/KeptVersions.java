package io.muster.grpc.client;

import com.google.protobuf.ByteString;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// Keeps a key that is written periodically from filling an etcd that never compacts its history. Compacting
/// it from here would take the history of its other users too.
public final class KeptVersions {
    static final long LIMIT = 50_000;

    /// The reason for not writing the key, with the remedy.
    public static final String REFUSAL = "the etcd with the token keeps over " + LIMIT
            + " old versions of this key; compact it, and start it with --auto-compaction-retention";

    // A writer that is refused stays at its version, so it is checked again.
    private static final long CHECK_EVERY = 100;

    private KeptVersions() {}

    /// Whether the key must not be written until a compaction. A failed read counts as no.
    public static CompletableFuture<Boolean> areTooMany(EtcdClient etcd, ByteString key) {
        return areTooMany(revision -> etcd.range(RangeRequest.newBuilder()
                        .setKey(key)
                        .setRevision(revision)
                        .setKeysOnly(true)
                        .build())
                .thenApply(reply -> reply instanceof GrpcReply.Answer<RangeResponse> answer
                        ? answer.message().getKvsList().stream().findFirst()
                        : Optional.empty()));
    }

    /// @param keyAt reads the key at a revision, or now for 0; empty if that is compacted
    static CompletableFuture<Boolean> areTooMany(LongFunction<CompletableFuture<Optional<KeyValue>>> keyAt) {
        return keyAt.apply(0).thenCompose(found -> found.filter(
                        now -> now.getVersion() > LIMIT && now.getVersion() % CHECK_EVERY == 0)
                .map(now -> keeps(keyAt, now.getVersion() - LIMIT, now.getCreateRevision(), now.getModRevision()))
                .orElseGet(() -> CompletableFuture.completedFuture(false)));
    }

    // A binary search for a readable revision with at most this version.
    private static CompletableFuture<Boolean> keeps(
            LongFunction<CompletableFuture<Optional<KeyValue>>> keyAt, long version, long first, long last) {
        if (first > last) {
            return CompletableFuture.completedFuture(false);
        }
        long middle = first + (last - first) / 2;
        return keyAt.apply(middle).thenCompose(found -> {
            if (found.isEmpty()) {
                return keeps(keyAt, version, middle + 1, last);
            }
            return found.get().getVersion() <= version
                    ? CompletableFuture.completedFuture(true)
                    : keeps(keyAt, version, first, middle - 1);
        });
    }
}
