package io.muster.member;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.wire.StoreDigest;
import io.muster.member.health.CheckSettings;
import io.muster.member.health.DigestLog;
import io.muster.member.health.Divergence;
import io.muster.member.health.DivergenceCheck;
import io.muster.member.health.MemoryScan;
import io.muster.member.replica.ReplicatedKeyspace;
import io.muster.storage.Storage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's checks of its data, and their combined result.
final class DataChecks implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataChecks.class);
    private static final byte V3_FORMAT = 96;

    private final CheckSettings settings;
    private final ReplicatedState state;
    private final DigestLog v3Digests;
    private final RaftEngine engine;
    private final Supplier<Set<Long>> otherHistory;
    private final Scheduler scheduler;
    private final DivergenceCheck comparison;
    private final DivergenceCheck v3Comparison;
    private final MemoryScan scan;

    /// @param otherHistory the members that were last seen with another history
    DataChecks(
            CheckSettings settings,
            Store store,
            ReplicatedKeyspace keyspace,
            ReplicatedState state,
            DigestLog v3Digests,
            RaftEngine engine,
            Storage storage,
            Outbox outbox,
            Supplier<Set<Long>> otherHistory,
            Scheduler scheduler) {
        this.settings = settings;
        this.state = state;
        this.v3Digests = v3Digests;
        this.engine = engine;
        this.otherHistory = otherHistory;
        this.scheduler = scheduler;
        BiFunction<Byte, DigestLog, DivergenceCheck> check = (format, digests) -> new DivergenceCheck(
                storage.identity().memberId(),
                format,
                digests,
                settings.comparePause(),
                engine::group,
                outbox,
                scheduler::nanoTime,
                reason -> engine.halt(storage.condemn(reason)));
        this.comparison = check.apply(StoreDigest.FORMAT, state.digests());
        this.v3Comparison = check.apply(V3_FORMAT, v3Digests);
        this.scan = new MemoryScan(store::root, keyspace::isEmptied, settings.scanPause(), scheduler, engine::halt);
    }

    /// Starts the scans and, if the settings ask for it, waits for the first comparison. Call once ticks have begun.
    ///
    /// @param limit how long to wait for other members, which may all be down
    void start(Duration limit) {
        scan.start();
        CompletableFuture<Void> confirmed = v3Digests.lastIndex() == 0
                ? comparison.confirmed()
                : CompletableFuture.allOf(comparison.confirmed(), v3Comparison.confirmed());
        if (!settings.atStart() || engine.status().index() == 0 || scheduler.await(confirmed, limit)) {
            return;
        }
        // A member that was contradicted at the last moment must stop before it serves.
        if (!isInDoubt() || !scheduler.await(confirmed, DivergenceCheck.STOP_DELAY.multipliedBy(2))) {
            LOG.warn("no quorum has confirmed this member's data yet; the check continues in the background");
        }
    }

    /// Call often, on the engine's thread.
    void tick() {
        state.recordDigest(engine.status().index());
        comparison.tick();
        v3Comparison.tick();
    }

    /// See [DivergenceCheck#received].
    void received(long from, ByteBuffer frame) {
        v3Comparison.received(from, frame.duplicate());
        comparison.received(from, frame);
    }

    /// The last entry at which a quorum had both stores. Forks that wrote only v3 keys have equal v2 digests.
    long confirmedIndex() {
        return v3Comparison.confirmedUpTo(comparison.confirmedIndex());
    }

    Divergence divergence() {
        Set<Long> strangers = new HashSet<>(otherHistory.get());
        strangers.retainAll(engine.group().members());
        Set<Long> differing = comparison.differing();
        differing.addAll(v3Comparison.differing());
        return new Divergence(differing, strangers, isInDoubt());
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        count("data", found -> found.otherData().size(), meters);
        count("history", found -> found.otherHistory().size(), meters);
        Gauge.builder("muster_data_confirmed_index", comparison, DivergenceCheck::confirmedIndex)
                .description("The last Raft index at which a quorum had the same data as this member.")
                .strongReference(true)
                .register(meters);
    }

    @Override
    public void close() {
        scan.close();
    }

    private boolean isInDoubt() {
        return comparison.isInDoubt() || v3Comparison.isInDoubt();
    }

    private void count(String reason, ToIntFunction<Divergence> members, MeterRegistry meters) {
        Gauge.builder("muster_diverged_members", () -> members.applyAsInt(divergence()))
                .description("Members whose data or history differs from this member's.")
                .tag("reason", reason)
                .strongReference(true)
                .register(meters);
    }
}
