package io.muster.member.replica;

import io.muster.consensus.Operation;
import io.muster.grpc.log.V3Command;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.v3.StoreBytes;
import io.muster.member.v3.V3Data;
import io.muster.member.v3.V3Entry;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.LeaseEnds;
import java.io.IOException;
import java.util.List;

/// Applies committed batches to both stores outside a member.
public final class LogReplay {
    private final Store v2 = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final EntrySplitter splitter = new EntrySplitter(v2);
    private final MvccStore v3;

    public LogReplay(StoreImage image, V3Mark mark, MvccStore v3) {
        this.v3 = v3;
        splitter.restore(new StoreBytes.Loaded(image, mark));
    }

    /// Applies a batch, without its v3 commands after the one that writes `lastRevision`.
    public void apply(long index, Operation.Batch batch, long lastRevision) {
        V3Entry entry = splitter.apply(index, new Entry(batch.time(), batch.takeCommands()))
                .v3();
        if (entry == null) {
            return;
        }
        List<V3Command> commands = V3Data.commands(entry);
        do {
            // A command writes at most one revision.
            int count = Math.clamp(lastRevision - revision(), 0, commands.size());
            var _ = v3.apply(
                    index,
                    entry.time(),
                    commands.subList(0, count),
                    entry.rules(),
                    EventDetail.NONE,
                    entry.leastRevision(),
                    LeaseEnds.NONE,
                    () -> {});
            commands = commands.subList(count, commands.size());
        } while (!commands.isEmpty() && revision() < lastRevision);
    }

    /// 0 while v3 is not in use.
    public long revision() {
        return splitter.mark().isInUse() ? v3.state().revision() : 0;
    }

    public long v3Digest() {
        return v3.state().digest();
    }

    public long v2Index() {
        return v2.index();
    }

    public Store v2() {
        return v2;
    }

    public MvccStore v3() {
        return v3;
    }

    /// Deletes the compacted history.
    public void purge() {
        boolean more = true;
        while (more) {
            more = v3.purge();
        }
    }

    public void passTo(StoredState.Reader reader) throws IOException {
        purge();
        try (MvccView view = v3.view()) {
            reader.read(v2.image(), splitter.mark().isInUse() ? V3Data.dump(view, splitter.mark()) : null);
        }
    }
}
