package io.muster.backup.deletion;

import com.google.protobuf.ByteString;
import io.muster.backup.deletion.Deletion.Cause;
import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.PastState;
import io.muster.backup.restore.RestorePoint;
import io.muster.common.bytes.Utf8;
import io.muster.consensus.Operation;
import io.muster.grpc.log.LeaseCommand;
import io.muster.grpc.v3.KeyValue;
import io.muster.keyspace.Action;
import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.store.HistorySlot;
import io.muster.keyspace.store.Tree;
import io.muster.member.replica.LogReplay;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import io.muster.mvcc.lease.Leases;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the deletions under a prefix by applying the log, because an entry does not say what it has deleted.
public final class DeletionScan {
    private static final int BATCHES_PER_PURGE = 1024;

    private final LogReplay stores;
    private final KeyPrefix prefix;
    private final DeletionList found = new DeletionList();

    /// The latest time of the batches so far.
    private Instant reached;

    private long batches;

    private DeletionScan(PastState start, KeyPrefix prefix) {
        this.stores = start.stores();
        this.prefix = prefix;
        this.reached = start.reached().time();
    }

    /// The state to begin with: that of the newest snapshot which is not after a time, or else the nearest one.
    ///
    /// @param maxBytes of the changes to read; those after the newest snapshot are always read
    public static RestorePoint start(Inventory inventory, Instant wanted, long maxBytes) {
        Instant unbroken = inventory.periods().getLast().from();
        Full base = inventory.snapshots().getLast();
        for (Full earlier : inventory.snapshots().reversed()) {
            long bytes = inventory.changes().stream()
                    .filter(each -> each.index() > earlier.index())
                    .mapToLong(Changes::size)
                    .sum();
            if (!base.time().isAfter(wanted) || earlier.time().isBefore(unbroken) || bytes > maxBytes) {
                break;
            }
            base = earlier;
        }
        return new RestorePoint.AtTime(base.time());
    }

    /// Applies the log after a state to its stores.
    public static DeletionList after(PastState start, KeyPrefix prefix, BoltSnapshot.Observer progress)
            throws IOException, InterruptedException {
        var scan = new DeletionScan(start, prefix);
        var _ = start.readLog(scan::apply, progress);
        return scan.found;
    }

    private void apply(long index, Operation.Batch batch) {
        Tree.Directory root = stores.v2().root();
        long v2Index = stores.v2Index();
        long revision = stores.revision();
        stores.apply(index, batch, Long.MAX_VALUE);
        if (stores.v2Index() != v2Index) {
            findInV2(batch, root, v2Index);
        }
        if (stores.revision() != revision) {
            findInV3(batch, revision);
        }
        reached = batch.time().isAfter(reached) ? batch.time() : reached;
        if (++batches % BATCHES_PER_PURGE == 0) {
            stores.purge();
        }
    }

    private void findInV2(Operation.Batch batch, Tree.Directory rootBefore, long indexBefore) {
        Tree before = prefix.in(rootBefore);
        List<Command> commands = batch.takeCommands();
        boolean expires = commands.stream().anyMatch(Command.Expire.class::isInstance);
        if (before == null
                || !(expires
                        || commands.stream()
                                .anyMatch(each ->
                                        each instanceof Command.Delete || each instanceof Command.CompareAndDelete))) {
            return;
        }
        Key top = prefix.path().orElseThrow();
        List<HistorySlot> history = stores.v2().image().history();
        if (history.isEmpty() || history.getFirst().index() > indexBefore + 1) {
            // The batch has more events than the history keeps.
            long keys = missing(before, prefix.in(stores.v2().root()));
            if (keys > 0) {
                found.add(
                        inV2(batch, indexBefore + 1, keys, expires ? Cause.EXPIRY : Cause.REQUEST, top),
                        Long.MAX_VALUE);
            }
            return;
        }
        for (HistorySlot slot : history) {
            Event event = slot.event();
            if (slot.index() <= indexBefore || event == null || !isRemoval(event.action())) {
                continue;
            }
            Key key = top.isAtOrBelow(event.node().key()) ? top : event.node().key();
            Tree node = key.isAtOrBelow(top) ? KeyPrefix.find(before, relative(key, top)) : null;
            if (node != null) {
                Cause cause = event.action() == Action.EXPIRE ? Cause.EXPIRY : Cause.REQUEST;
                found.add(
                        inV2(batch, slot.index(), missing(node, null), cause, key),
                        node instanceof Tree.File ? node.modifiedIndex() : Long.MAX_VALUE);
            }
        }
    }

    private Deletion inV2(Operation.Batch batch, long index, long keys, Cause cause, Key key) {
        return new Deletion(batch.time(), 2, index, keys, cause, key.path(), justBefore(batch));
    }

    private void findInV3(Operation.Batch batch, long revisionBefore) {
        ByteString wanted = prefix.bytes();
        // The same batch may have compacted its revisions.
        try (MvccView view = stores.v3().view().unpurged();
                EventCursor events =
                        view.events(Math.max(revisionBefore + 1, view.state().compactRevision()), 0)) {
            for (StoredEvent event = events.next(); event != null; ) {
                StoredEvent first = null;
                long keys = 0;
                for (long revision = event.revision();
                        event != null && event.revision() == revision;
                        event = events.next()) {
                    if (event.isDeletion() && event.key().startsWith(wanted)) {
                        first = first == null ? event : first;
                        keys++;
                    }
                }
                if (first != null) {
                    addV3(batch, revisionBefore, first, keys, view);
                }
            }
        }
    }

    private void addV3(Operation.Batch batch, long revisionBefore, StoredEvent first, long keys, MvccView view) {
        KeyValue deleted = first.load(true).getPrevKv();
        Cause cause = Cause.REQUEST;
        if (deleted.getLease() != 0 && !Leases.exists(view.tables(), deleted.getLease())) {
            for (LeaseCommand command : LeaseEntries.of(batch).reversed()) {
                if (LeaseEntries.endedBy(command) == deleted.getLease()) {
                    cause = command.hasRevoke() ? Cause.REVOKE : Cause.EXPIRY;
                }
            }
        }
        // A time is better where it is exact: the revision before may be so old that v2 has changed much since.
        RestorePoint before =
                first.revision() == revisionBefore + 1 && batch.time().isAfter(reached)
                        ? justBefore(batch)
                        : new RestorePoint.AtRevision(first.revision() - 1);
        found.add(
                new Deletion(
                        batch.time(),
                        3,
                        first.revision(),
                        keys,
                        cause,
                        Utf8.decode(first.key().toByteArray()),
                        before),
                deleted.getModRevision());
    }

    private RestorePoint justBefore(Operation.Batch batch) {
        Instant exact = batch.time().minusNanos(1);
        Instant round = exact.truncatedTo(ChronoUnit.MILLIS);
        return new RestorePoint.AtTime(round.isBefore(reached) ? exact : round);
    }

    private static boolean isRemoval(Action action) {
        return action == Action.DELETE || action == Action.COMPARE_AND_DELETE || action == Action.EXPIRE;
    }

    private static Key relative(Key key, Key top) {
        return top.isRoot() ? key : Key.of(key.path().substring(top.path().length()));
    }

    /// The number of files at or below a node that its later form lacks.
    private static long missing(Tree before, @Nullable Tree after) {
        if (!(before instanceof Tree.Directory directory)) {
            return after == null ? 1 : 0;
        }
        long count = 0;
        for (Map.Entry<String, Tree> child : directory.children().entrySet()) {
            count += missing(
                    child.getValue(),
                    after instanceof Tree.Directory later ? later.children().get(child.getKey()) : null);
        }
        return count;
    }
}
