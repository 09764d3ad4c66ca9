package io.muster.keyspace.server.simulation;

import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.TimelineDrop;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.ObjectStore;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.storage.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// What `etcdctl backup` does with the simulated target. It sees the target without faults, and takes no time.
record BackupOperator(World world, SimulatedBackups backups) {
    /// The result of a restore.
    ///
    /// @param last the last client write in it
    record Restored(SavedState state, WriteNode last, Rebuild.Reached reached) {}

    /// @param timeline empty for none
    /// @throws IOException if the restore is refused
    Restored rebuild(String timeline, RestorePoint point) throws IOException {
        return rebuild(timeline, point, _ -> {});
    }

    Restored rebuild(String timeline, RestorePoint point, Consumer<String> warnings) throws IOException {
        Inventory inventory = Catalog.readFor(
                        point, backups.target().direct(), backups.settings().key(), timeline)
                .select(point, warnings);
        List<SavedState> states = new ArrayList<>();
        Path room = Files.createTempDirectory("muster-simulation");
        try {
            Rebuild.Reached reached = new Rebuild(inventory, point, true, (_, _, _) -> {}, warnings)
                    .into(room, (_, image, v3) -> states.add(SavedState.copyOf(image, v3)));
            WriteNode last = backups.tree()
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

    /// Returns what is done to a new site. Empty if the restore is refused.
    ///
    /// @param number counts the timelines from 1; 0 for none
    /// @param back zero for the newest state
    Optional<Consumer<World>> restore(int number, Duration back) {
        try {
            String timeline = number == 0 ? "" : timeline(number).toString();
            Catalog catalog = catalog(timeline);
            Inventory newest = catalog.select(new RestorePoint.Newest());
            RestorePoint point = back.isZero()
                    ? new RestorePoint.Newest()
                    : new RestorePoint.AtTime(newest.periods().getLast().to().minus(back));
            Restored restored = rebuild(timeline, point);
            BitSet dropped = number == 0 && back.isZero()
                    ? new BitSet()
                    : restored.last().lacking(backups.ledger().everHeld());
            return Optional.of(site -> {
                site.members().forEach(member -> member.restore(restored.state()));
                begin(site, catalog.originOf(restored.reached(), point), dropped);
            });
        } catch (IOException e) {
            world.tell("the restore is refused: " + e.getMessage());
            return Optional.empty();
        }
    }

    /// Does what `--backup-start-empty` does with all timelines.
    void startEmpty(World site) {
        try {
            ObjectStore store = backups.target().direct();
            BackupLineage lineage = new LineageReader(store, backups.settings().key()).read();
            List<TimelineId> all =
                    lineage.timelines().stream().map(TimelineSummary::id).toList();
            begin(site, lineage.startedEmpty(all), backups.ledger().everHeld());
        } catch (IOException e) {
            throw new Violation("the timelines cannot be read: " + e.getMessage());
        }
    }

    private void begin(World site, BackupOrigin origin, BitSet dropped) {
        for (SimulatedMember member : site.members()) {
            member.data().files().delete(BackupFile.STAMP);
            member.data().files().save(BackupFile.ORIGIN, origin.toText());
        }
        backups.ledger().choose(site, dropped);
    }

    /// @param number counts the timelines from 1
    void drop(int number) {
        try {
            drop(List.of(timeline(number).toString()));
        } catch (IOException e) {
            world.tell("the drop is refused: " + e.getMessage());
        }
    }

    void drop(List<String> timelines) throws IOException {
        BackupLineage lineage =
                new TimelineDrop(backups.target().direct(), backups.settings().key()).perform(timelines, world.now());
        world.tell("the operator has dropped " + timelines);
        world.coverage().count(Item.DROPPED_TIMELINE);
        lineage.timelines().stream()
                .filter(each -> timelines.contains(each.id().toString()))
                .forEach(each -> backups.ledger().drop(each.id().toString(), each.end()));
    }

    private TimelineId timeline(int number) throws IOException {
        List<Inventory> all = catalog("").timelines();
        return all.get((number - 1) % all.size()).id();
    }

    private Catalog catalog(String timeline) throws IOException {
        return Catalog.read(backups.target().direct(), backups.settings().key(), timeline);
    }
}
