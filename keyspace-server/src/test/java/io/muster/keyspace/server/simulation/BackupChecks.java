package io.muster.keyspace.server.simulation;

import io.muster.backup.restore.RestorePoint;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.keyspace.wire.Diagnosis.Problem;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Compares what the program does with a backup with what the [WriteLedger] knows of it.
record BackupChecks(World world, SimulatedBackups backups) {
    private static final Set<String> FAILURES = Set.of("backup-age", "backup-target");
    private static final int REMEDIES_MAX = 6;
    private static final int LAGS_TO_LIST = 12;
    private static final int LAGS_TO_REPORT = 4;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration STEP = Duration.ofMillis(250);

    /// The default restore must have every write that nobody has dropped, or refuse.
    ///
    /// @return its last write; empty if it refuses
    Optional<WriteNode> checkDefault() {
        WriteLedger ledger = backups.ledger();
        if (ledger.isUnbroken()) {
            world.coverage().count(Item.UNBROKEN_BACKUP);
        }
        try {
            BackupOperator.Restored restored =
                    new BackupOperator(world, backups).rebuild("", new RestorePoint.Newest());
            BitSet lacking = restored.last().lacking(ledger.required());
            if (!lacking.isEmpty()) {
                throw new Violation(
                        "the default restore lacks " + backups.tree().describe(lacking)
                                + ", which nobody has dropped; it gives " + restored.reached());
            }
            world.coverage().count(Item.COMPLETE_DEFAULT);
            return Optional.of(restored.last());
        } catch (IOException e) {
            if (ledger.isUnbroken()) {
                throw new Violation("the default restore refuses, although there was no fork: " + e.getMessage());
            }
            world.tell("the default restore refuses: " + e.getMessage());
            world.coverage().count(Item.REFUSED_DEFAULT);
            return Optional.empty();
        }
    }

    /// For the only running cluster, after the last fault.
    void checkCluster(SimulatedHistory history) {
        // The first cluster version has no backup.
        if (members(history).isEmpty()
                || members(history).stream().anyMatch(member -> member.member().history() == 0)) {
            return;
        }
        pass(backups.settings().maxLag());
        await("the backup does not catch up", history, () -> warnings(history).stream()
                .noneMatch(problem -> FAILURES.contains(problem.check())));
        checkLag(history);
        checkReports(history);
        followRemedy(history);
        if (backups.ledger().folders() > 1 && backups.settings().retention().isPositive()) {
            // The other timelines expire now, if they may.
            pass(backups.settings().retention().multipliedBy(3).dividedBy(2));
            if (!restoresWritesOf(history)) {
                throw new Violation("after the retention period, the default restore lacks the cluster's writes");
            }
        }
    }

    private void checkReports(SimulatedHistory history) {
        // A member that is forced to continue alone may prune its log before it can compare it with the backup.
        if (world.histories().hasForced() && backups.target().hasHeldUpAMember()) {
            backups.ledger().mayLackProof();
        }
        WriteNode state = backups.tree().last(history);
        BitSet lacking = state.lacking(backups.ledger().required());
        if (!lacking.isEmpty()) {
            world.coverage().count(Item.REPORTED_LACK);
            await(
                    "a member does not report that it lacks " + backups.tree().describe(lacking),
                    history,
                    () -> conflicts(history).size() == members(history).size());
        } else if (backups.ledger().isUndisputed(state, world) && isProvable(history)) {
            world.coverage().count(Item.NO_LACK);
            if (!backups.ledger().firstGaps().isEmpty()) {
                world.coverage().count(Item.PROVED_GAP);
            }
            // Members hold back a report while they ask each other, so a quiet doctor alone proves nothing.
            await(
                    "a member reports writes that it does not lack, or the default restore refuses",
                    history,
                    () -> !isProvable(history) || (conflicts(history).isEmpty() && restoresWritesOf(history)));
        }
    }

    private boolean isProvable(SimulatedHistory history) {
        return new AvailableProofs(history, cluster(history), world.backups().orElseThrow()).suffice(backups);
    }

    // The operator drops what the members name, until they are content and a restore agrees.
    private void followRemedy(SimulatedHistory history) {
        String failure = "the remedy does not end the reports";
        for (int i = 0; i < REMEDIES_MAX; i++) {
            if (restoresWritesOf(history) && conflicts(history).isEmpty()) {
                return;
            }
            if (conflicts(history).isEmpty()) {
                await(
                        "no member reports that a restore lacks its writes",
                        history,
                        () -> !conflicts(history).isEmpty() || restoresWritesOf(history));
            }
            if (conflicts(history).isEmpty()) {
                return;
            }
            try {
                String timelines = conflicts(history).getFirst().remedy().replaceFirst(".* --timeline ", "");
                new BackupOperator(world, backups).drop(List.of(timelines.split(",", -1)));
                pass(backups.settings().maxLag().multipliedBy(LAGS_TO_REPORT));
            } catch (IOException e) {
                // A report may be outdated until the member's next full listing.
                failure = "the remedy fails with \"" + e.getMessage() + "\"";
                pass(backups.settings().maxLag().multipliedBy(LAGS_TO_LIST));
            }
        }
        throw new Violation(failure + ": " + conflicts(history));
    }

    private boolean restoresWritesOf(SimulatedHistory history) {
        BitSet writes = backups.tree().effective(backups.tree().last(history).path());
        writes.and(backups.ledger().everHeld());
        return checkDefault()
                .filter(restored -> restored.lacking(writes).isEmpty())
                .isPresent();
    }

    private List<Problem> conflicts(SimulatedHistory history) {
        return warnings(history).stream()
                .filter(problem -> problem.check().equals("backup-conflict"))
                .toList();
    }

    private void checkLag(SimulatedHistory history) {
        Optional<SimulatedMember> leader =
                members(history).stream().filter(SimulatedMember::isLeader).findFirst();
        if (leader.isEmpty()) {
            return;
        }
        var command = new Command.Set(Key.of("/last"), false, "last", null, false);
        var response = world.clients().write(leader.get(), command, 0);
        while (!response.isDone() && leader.get().isLeader()) {
            pass(Duration.ofMillis(1));
        }
        BitSet acknowledged = backups.tree().last(history).path();
        pass(backups.settings().maxLag());
        if (response.isDone()
                && response.join() instanceof Event
                && leader.get().isLeader()) {
            world.coverage().count(Item.BACKUP_LAG);
            acknowledged.andNot(backups.ledger().held(""));
            acknowledged = backups.tree().effective(acknowledged);
            if (!acknowledged.isEmpty()) {
                throw new Violation("after the allowed lag, the target lacks "
                        + backups.tree().describe(acknowledged));
            }
        }
    }

    // Those that use this target.
    private List<SimulatedMember> members(SimulatedHistory history) {
        return cluster(history).stream()
                .filter(member -> world.backups().orElseThrow().targetOf(member) == backups)
                .toList();
    }

    private List<SimulatedMember> cluster(SimulatedHistory history) {
        return world.members().stream()
                .filter(member -> member.isRunning() && member.history() == history && !history.isRemoved(member.id()))
                .toList();
    }

    private List<Problem> warnings(SimulatedHistory history) {
        return members(history).stream()
                .flatMap(member -> member.backup().orElseThrow().warnings().stream())
                .toList();
    }

    private void await(String failure, SimulatedHistory history, BooleanSupplier done) {
        long limit = world.timeline().nanos() + LIMIT.toNanos();
        while (!done.getAsBoolean()) {
            if (world.timeline().nanos() > limit) {
                throw new Violation(failure + " after all faults have ended: " + warnings(history));
            }
            pass(STEP);
        }
    }

    private void pass(Duration time) {
        world.runUntil(world.timeline().nanos() + time.toNanos());
        world.check();
    }
}
