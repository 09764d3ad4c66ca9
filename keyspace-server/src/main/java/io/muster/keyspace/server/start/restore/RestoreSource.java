package io.muster.keyspace.server.start.restore;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.member.backup.Supersession;
import io.muster.member.backup.TargetState;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Whether the backup target has the last state of the cluster that wrote a heartbeat.
record RestoreSource(ClusterHeartbeat heartbeat, TargetState.Read target) {
    private static final String OTHER_URL =
            ". If the cluster last used another URL, correct --backup-url and its key, and restart this server";

    /// The target's default state, if it has one.
    Optional<TargetState.Restorable> state() {
        return stateIn(target);
    }

    static Optional<TargetState.Restorable> stateIn(TargetState.Read target) {
        return switch (target.content()) {
            case TargetState.Restorable state -> Optional.of(state);
            case TargetState.Empty(Optional<TargetState.Restorable> newest) -> newest;
            case TargetState.Unusable _ -> Optional.empty();
        };
    }

    /// Why only an operator may choose what to restore.
    Optional<String> objection() {
        return mismatch().or(() -> state().flatMap(this::age));
    }

    /// The same without the age of the state, for a server that has checked that before its claim.
    Optional<String> mismatch() {
        if (!heartbeat.restorable()) {
            return Optional.of(
                    "an old member might not stay out, because it had an earlier release, lacked --backup-restore-after, or never started");
        }
        if (state().isEmpty()) {
            return Optional.of(
                    target.content() instanceof TargetState.Unusable unusable
                            ? unusable.reason()
                            : "the backup target has no state of the cluster" + OTHER_URL);
        }
        TargetState.Restorable state = state().get();
        if (state.cluster() != heartbeat.clusterId() || !histories().contains(state.history())) {
            return Optional.of("the backup's timeline " + state.timeline() + " is not that of cluster "
                    + Long.toHexString(heartbeat.clusterId()) + " with history "
                    + Long.toHexString(heartbeat.history()));
        }
        return Optional.empty();
    }

    // A successor without a snapshot has no state of its own, but its heads show that no client has written to it.
    private Optional<String> age(TargetState.Restorable state) {
        Set<Long> own = histories();
        boolean current = Stream.concat(
                        Stream.of(new TargetState.TimelineEnd(state.history(), state.index(), state.time())),
                        target.covered().stream().filter(end -> own.contains(end.history())))
                .anyMatch(this::reachesHeartbeat);
        return current
                ? Optional.empty()
                : Optional.of("the backup ends at " + state.time() + ", but the cluster ran until " + heartbeat.time()
                        + OTHER_URL);
    }

    // Each history has its own indexes.
    private boolean reachesHeartbeat(TargetState.TimelineEnd end) {
        return (end.history() == heartbeat.history() && end.index() >= heartbeat.index())
                || Duration.between(end.time(), heartbeat.time()).compareTo(heartbeat.restoreAfter()) <= 0;
    }

    /// All that a successor replaces. Old disks may hold any of them.
    Set<Long> replaced() {
        Set<Long> all = histories();
        state().ifPresent(state -> all.addAll(state.ancestors()));
        all.remove(0L);
        return all;
    }

    // The target knows later successors than the heartbeat if the discovery service was restored from a backup.
    private Set<Long> histories() {
        Set<Long> all = new TreeSet<>(heartbeat.superseded());
        all.add(heartbeat.history());
        boolean grown = true;
        while (grown) {
            grown = all.addAll(target.superseded().stream()
                    .filter(record -> all.contains(record.history()))
                    .map(Supersession::successor)
                    .toList());
        }
        return all;
    }
}
