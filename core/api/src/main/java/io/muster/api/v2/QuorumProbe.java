package io.muster.api.v2;

import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.member.MemberStatus;
import io.muster.member.MemberStores;
import io.muster.member.health.Divergence;
import io.muster.mvcc.api.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Checks that this member makes progress and that the cluster has a quorum.
///
/// @param v3Loaded see [io.muster.api.v3.port.V3Port#loaded]
record QuorumProbe(MemberStores member, Supplier<CompletableFuture<Void>> v3Loaded) {
    private static final long WAIT_MILLIS = 2_000;

    /// A linearizable read that needs little more than a quorum. The key is not expected to exist; any
    /// outcome but a timeout counts as success.
    private static final Read READ = new Read(Key.of("/_muster/health"), false, false, Read.Consistency.LINEARIZABLE);

    QuorumProbe(MemberStores member) {
        this(member, CompletableFuture::allOf);
    }

    /// Why this member needs a restart; empty when it does not.
    String hang() {
        Duration stall = member.engineStall();
        return stall.compareTo(MemberStatus.STALL_MAX) < 0
                ? ""
                : "the Raft engine has made no progress for " + stall.toSeconds() + " s";
    }

    /// Why this member's data may be wrong; empty when nothing suggests it.
    String corruption() {
        Divergence divergence = member.divergence();
        if (divergence.inDoubt() || divergence.isFenced()) {
            return divergence.trouble();
        }
        String damage = member.disk().damage();
        if (!damage.isEmpty()) {
            return damage;
        }
        return alarms().contains("CORRUPT") ? "alarm activated: CORRUPT" : "";
    }

    /// The names of the v3 store's active alarms.
    List<String> alarms() {
        return member.v3InUse().isDone() ? ActiveAlarms.of(member) : List.of();
    }

    boolean hasLeader() {
        return member.status().leaderId() != 0;
    }

    CompletableFuture<Boolean> agrees() {
        // Loading would delay the read, and the read may bring this member's first v3 data.
        return v3Loaded.get().thenCompose(_ -> reads()).thenCompose(agreed -> v3Loaded.get()
                .thenApply(_ -> agreed));
    }

    private CompletableFuture<Boolean> reads() {
        return hasLeader()
                ? member.keyspace()
                        .get(READ)
                        .thenCompose(outcome ->
                                isAgreement(outcome) && member.v3InUse().isDone()
                                        ? V3Read.succeeds(member)
                                        : CompletableFuture.completedFuture(isAgreement(outcome)))
                        .orTimeout(WAIT_MILLIS, TimeUnit.MILLISECONDS)
                        .exceptionally(_ -> false)
                : CompletableFuture.completedFuture(false);
    }

    private static boolean isAgreement(Outcome outcome) {
        return !(outcome instanceof Failure failure && failure.code() == ErrorCode.RAFT_INTERNAL);
    }

    /// The v3 store applies entries by itself, and may be stuck while v2 is not. Not loaded without v3 data.
    private static final class V3Read {
        static CompletableFuture<Boolean> succeeds(MemberStores member) {
            return member.v3().linearize().thenApply(result -> result instanceof Result.Ok);
        }
    }
}
