package io.muster.backup.restore;

import io.muster.backup.format.BackupObject;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.Chain;
import io.muster.backup.format.DamagedObject;
import io.muster.backup.format.LogPart;
import io.muster.backup.format.StateCheck;
import io.muster.backup.format.TimelineId;
import io.muster.consensus.Operation;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.replica.LogReplay;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.disk.RocksDirectory;
import io.muster.offline.BoltSnapshot;
import io.muster.storage.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Computes one state of a timeline in a temporary folder.
///
/// @param compares whether the result must have the figures that the cluster recorded
public record Rebuild(
        Inventory inventory,
        RestorePoint point,
        boolean compares,
        BoltSnapshot.Observer progress,
        Consumer<String> warnings) {
    /// A state that was reached.
    ///
    /// @param time it has the writes that were acknowledged before this
    /// @param revision 0 without v3 data
    /// @param index the Raft index of the last entry that it has in full
    public record Reached(TimelineId timeline, Instant time, long revision, long v2Index, long index) {
        @Override
        public String toString() {
            return "the state at " + time + " (" + (revision == 0 ? "" : "revision " + revision + ", ") + "v2 index "
                    + Long.toUnsignedString(v2Index) + ") of the timeline " + timeline;
        }
    }

    /// The user of a verified state.
    public interface Target {
        /// Gets the v3 store only for the duration of the call; null when v3 is not in use.
        void take(String origin, StoreImage image, @Nullable V3Dump v3) throws IOException;
    }

    /// The user of a verified state whose stores are still open.
    public interface Reader<T> {
        T read(PastState state) throws IOException, InterruptedException;
    }

    /// @param listed has the chain
    private record Base(Inventory listed, Chain chain, V3Mark mark) {}

    private record Applied(Instant time, long index) {}

    private record Loaded(String origin, LogReplay state) {}

    /// Passes the state on once all objects that it needs were read and verified.
    ///
    /// @param room a directory with space for twice the data; it need not exist
    public Reached into(Path room, Target target) throws IOException, InterruptedException {
        return intoTargetFor(room, _ -> target);
    }

    /// The same for a target that depends on the state that was reached.
    public Reached intoTargetFor(Path room, Function<Reached, Target> targets)
            throws IOException, InterruptedException {
        return read(room, past -> {
            Target target = targets.apply(past.reached());
            past.stores()
                    .passTo((image, dump) -> target.take(past.origin(), image, dump == null ? null : observed(dump)));
            return past.reached();
        });
    }

    /// Like [#into], for a reader of single keys or of the log that follows.
    public <T> T read(Path room, Reader<T> reader) throws IOException, InterruptedException {
        if (inventory.head().isPresent()) {
            inventory.timeline().requireKeyOf(inventory.head().get());
        } else if (point instanceof RestorePoint.Newest) {
            throw new IOException(inventory.timeline().headProblem() + ", so the newest changes may be missing too"
                    + remedy(inventory.periods().getLast().to()));
        }
        moment().flatMap(Moment::doubt).ifPresent(warnings);
        try (Scratch scratch = Scratch.in(room);
                RocksDirectory v3 = new RocksDirectory(scratch.directory().resolve("v3"))) {
            Path file = scratch.directory().resolve("snapshot.db");
            Base base = download(file);
            Loaded loaded = load(file, base.mark, v3.current());
            Files.delete(file);
            Applied end = apply(base.listed, base.chain, loaded.state);
            var reached =
                    new Reached(inventory.id(), end.time, loaded.state.revision(), loaded.state.v2Index(), end.index);
            return reader.read(new PastState(base.listed, base.chain.snapshot(), loaded.origin, loaded.state, reached));
        }
    }

    private Optional<Moment> moment() {
        return point instanceof RestorePoint.AtTime(Instant time)
                ? Optional.of(Moment.of(inventory, time))
                : Optional.empty();
    }

    // The inventory may lack the objects before the newest snapshot.
    private Base download(Path file) throws IOException {
        try {
            return download(inventory, inventory.bases(point), file);
        } catch (DamagedObject e) {
            Inventory all = inventory.listedAgain();
            List<Full> others = all.bases(point).stream()
                    .filter(each -> !inventory.snapshots().contains(each))
                    .toList();
            if (others.isEmpty()) {
                throw e;
            }
            warnings.accept(e.getMessage() + "; trying another snapshot");
            return download(all, others, file);
        }
    }

    // An older snapshot with more changes gives the same state as a damaged one.
    private Base download(Inventory listed, List<Full> bases, Path file) throws IOException {
        long needed = moment().map(Moment::index).orElse(0L);
        for (int i = 0; ; i++) {
            Chain chain = Chain.from(bases.get(i), listed.changes());
            Inventory.Period period = listed.period(chain);
            long end = chain.last().index();
            boolean lacking = point instanceof RestorePoint.AtTime(Instant time)
                    ? end < needed || (end == needed && time.isAfter(period.to()))
                    : point instanceof RestorePoint.Newest && period.gap().isPresent();
            if (lacking) {
                throw beyond(period, period.lastRevision());
            }
            try {
                return new Base(listed, chain, listed.timeline().read(chain.snapshot(), file, progress));
            } catch (DamagedObject e) {
                if (i == bases.size() - 1) {
                    throw e;
                }
                warnings.accept(e.getMessage() + "; trying another snapshot");
            }
        }
    }

    private Loaded load(Path file, V3Mark mark, Backend backend) throws IOException {
        try (BoltSnapshot snapshot = BoltSnapshot.open(file, progress)) {
            if (mark.isInUse()) {
                snapshot.loadForReplay(backend);
            }
            SnapshotFile.Content v2 = SnapshotFile.read(snapshot.v2());
            return new Loaded(v2.origin(), new LogReplay(v2.image(), mark, new MvccStore(backend)));
        }
    }

    private Applied apply(Inventory listed, Chain chain, LogReplay state) throws IOException, InterruptedException {
        long lastRevision = point instanceof RestorePoint.AtRevision(long revision) ? revision : Long.MAX_VALUE;
        Instant lastTime = point instanceof RestorePoint.AtTime(Instant time) ? time : Instant.MAX;
        BackupObject done = chain.snapshot();
        if (state.revision() == lastRevision) {
            return new Applied(done.time(), done.index());
        }
        long whole = moment().map(Moment::index).orElse(Long.MAX_VALUE);
        long total = chain.changedBytes();
        long bytes = 0;
        try (Downloads downloads = new Downloads(inventory.timeline(), chain.changes())) {
            for (Changes object : chain.changes()) {
                LogPart part = downloads.next();
                long end = object.index() <= whole ? object.index() : object.first() + part.countAt(lastTime) - 1;
                for (long index = done.index() + 1; index <= end; index++) {
                    if (part.entries().get((int) (index - object.first())) instanceof Operation.Batch batch) {

                        state.apply(index, batch, lastRevision);
                        if (state.revision() >= lastRevision) {
                            // Only a batch of one command is known to be applied in full.
                            boolean single = Operation.decode(batch.encoded()) instanceof Operation.Batch copy
                                    && copy.takeCommands().size() == 1;
                            return new Applied(BackupObject.roundUp(batch.time()), single ? index : index - 1);
                        }
                    }
                }
                if (end < object.index()) {
                    return new Applied(lastTime, Math.max(end, done.index()));
                }
                compare(object, part, state);
                state.purge();
                done = object;
                bytes += object.size();
                progress.at("applying changes", bytes, total);
            }
        } catch (DamagedObject e) {
            Instant sound =
                    Collections.max(List.of(done.time(), chain.snapshot().time()));
            if (done.index() >= whole && !lastTime.isAfter(sound)) {
                return new Applied(lastTime, done.index());
            }
            throw new IOException(e.getMessage() + remedy(sound), e);
        }
        return switch (point) {
            case RestorePoint.Newest _ -> new Applied(listed.period(chain).to(), done.index());
            case RestorePoint.AtTime(Instant time) -> new Applied(time, done.index());
            case RestorePoint.AtRevision _ -> throw beyond(listed.period(chain), state.revision());
        };
    }

    private void compare(Changes object, LogPart part, LogReplay state) throws IOException {
        if (compares && part.check().isPresent() && !part.check().get().equals(StateCheck.of(state))) {
            throw new IOException(
                    "the state after " + inventory.timeline().name(object)
                            + " differs from the one that the cluster recorded; use the cluster's version of etcdctl, restore an earlier state, or accept it with --skip-hash-check");
        }
    }

    private IOException beyond(Inventory.Period period, long revision) {
        return new IOException(period.gap()
                        .orElse(point + " is not in the timeline " + inventory.id() + ", which ends "
                                + (revision == 0 ? "without v3 data" : "with revision " + revision))
                + remedy(period.to()));
    }

    private static String remedy(Instant time) {
        return "; to restore the last state before that, pass --time " + time;
    }

    private V3Dump observed(V3Dump dump) {
        return new V3Dump(dump.clockMillis(), dump.revision(), dump.keys(), dump.bump(), to -> dump.rows()
                .writeTo(progress.of("writing", 0, to)));
    }
}
