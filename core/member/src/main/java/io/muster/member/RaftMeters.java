package io.muster.member;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.host.process.ProcessMeters;
import io.muster.member.replica.ReplicatedKeyspace;
import java.util.function.DoubleSupplier;

/// The meters of the group, named `etcd_server_*`. Each value is looked up when the meter is read.
final class RaftMeters implements MeterBinder {
    private final long self;
    private final RaftEngine engine;
    private final ReplicatedKeyspace keyspace;

    RaftMeters(long self, RaftEngine engine, ReplicatedKeyspace keyspace) {
        this.self = self;
        this.engine = engine;
        this.keyspace = keyspace;
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        labelled("etcd_server_id", "The member's id.", "server_id", Long.toHexString(self), meters);

        gauge("has_leader", "1 while a leader is known.", () -> engine.status().leaderId() == 0 ? 0 : 1, meters);
        gauge(
                "is_leader",
                "1 while this member is the leader.",
                () -> engine.status().role() == MemberRole.LEADER ? 1 : 0,
                meters);
        gauge(
                "proposals_pending",
                "Writes of this member's clients that are not applied yet.",
                keyspace::pendingWrites,
                meters);
        counter("leader_changes_seen", "Leader changes seen by this member.", keyspace::leaderChanges, meters);
        counter(
                "proposals_committed",
                "The committed Raft index, as far as this member knows.",
                engine::committed,
                meters);
        counter(
                "proposals_applied",
                "The Raft index applied by this member.",
                () -> engine.status().index(),
                meters);
        counter("proposals_failed", "Writes of this member's clients that timed out.", keyspace::failedWrites, meters);
        counter(
                "read_indexes_failed",
                "Linearizable reads of this member's clients that timed out.",
                keyspace::failedReads,
                meters);
        counter(
                "slow_read_indexes",
                "Requests for a read index that had to be repeated.",
                keyspace::slowReadIndexes,
                meters);
    }

    private static void gauge(String name, String help, DoubleSupplier value, MeterRegistry meters) {
        ProcessMeters.gauge("etcd_server_" + name, help, value, meters);
    }

    // The registry holds the object weakly, but the function strongly.
    private void counter(String name, String help, DoubleSupplier value, MeterRegistry meters) {
        FunctionCounter.builder("etcd_server_" + name, engine, _ -> value.getAsDouble())
                .description(help)
                .register(meters);
    }

    private static void labelled(String name, String help, String label, String text, MeterRegistry meters) {
        Gauge.builder(name, () -> 1)
                .description(help)
                .tag(label, text)
                .strongReference(true)
                .register(meters);
    }
}
