package io.muster.keyspace.server.simulation;

import io.muster.backup.format.TimelineId;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// What `etcdctl backup` does with the simulated target. It sees the target without faults, and takes no time.
record BackupOperator(World world, SimulatedBackups backups) {
    /// The result of a restore.
    ///
    /// @param last the last client write in it
    record Restored(SavedState state, ClientWrite last, Rebuild.Reached reached) {}

    /// @param timeline empty for none
    /// @throws IOException if the restore is refused
    Restored rebuild(String timeline, RestorePoint point) throws IOException {
        Inventory inventory = catalog(timeline).select(point);
        List<SavedState> states = new ArrayList<>();
        Path room = Files.createTempDirectory("muster-simulation");
        try {
            Rebuild.Reached reached = new Rebuild(inventory, point, true, (_, _, _) -> {}, _ -> {})
                    .into(room, (_, image, v3) -> states.add(SavedState.copyOf(image, v3)));
            ClientWrite last = backups.tree()
                    .of(states.getFirst())
                    .orElseThrow(() -> new Violation("a restore gives " + reached + ", which no log has had"));
            world.tell("a restore gives " + reached);
            return new Restored(states.getFirst(), last, reached);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        } finally {
            Files.delete(room);
        }
    }

    /// Returns what is done to each new member. Empty if the restore is refused.
    ///
    /// @param number counts the timelines from 1; 0 for none
    /// @param back zero for the newest state
    Optional<Consumer<SimulatedMember>> restore(int number, Duration back) {
        try {
            String timeline = number == 0 ? "" : timeline(number).toString();
            RestorePoint point = back.isZero()
                    ? new RestorePoint.Newest()
                    : new RestorePoint.AtTime(catalog(timeline)
                            .select(new RestorePoint.Newest())
                            .periods()
                            .getLast()
                            .to()
                            .minus(back));
            Restored restored = rebuild(timeline, point);
            if (number != 0 || !back.isZero()) {
                backups.ledger().drop(restored.last().lacking(backups.ledger().everHeld()));
            }
            return Optional.of(member -> member.restore(restored.state()));
        } catch (IOException e) {
            world.tell("the restore is refused: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// Gives up all timelines, and returns what is done to each new member.
    Consumer<SimulatedMember> startEmpty() {
        backups.ledger().drop(backups.ledger().everHeld());
        return _ -> {};
    }

    void drop(int number) {}

    private TimelineId timeline(int number) throws IOException {
        List<Inventory> all = catalog("").timelines();
        return all.get((number - 1) % all.size()).id();
    }

    private Catalog catalog(String timeline) throws IOException {
        return Catalog.read(backups.target().direct(), backups.settings().key(), timeline);
    }
}
