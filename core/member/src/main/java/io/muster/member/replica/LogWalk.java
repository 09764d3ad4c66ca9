package io.muster.member.replica;

import io.muster.consensus.Operation;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.wire.V3Mark;
import io.muster.member.v3.StoreBytes;
import io.muster.member.v3.V3Entry;
import io.muster.storage.LogRecord;
import io.muster.storage.LogRemains;
import io.muster.storage.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies the sound entries of a damaged log to a v2 store, and passes on their parts for the v3 store. It steps over
/// lost entries, so the state is exact only before the first of them.
public final class LogWalk {
    private final LogRemains log;
    private final Store store = new Store(Store.DEFAULT_HISTORY_SIZE);
    private final EntrySplitter splitter = new EntrySplitter(store);
    private long index;

    /// @param start null to start with the first entry
    /// @param v3Index without a snapshot, the entry that the v3 store is known to have; otherwise 0
    public LogWalk(LogRemains log, @Nullable Snapshot start, long v3Index) throws IOException {
        this.log = log;
        if (start == null) {
            splitter.restore(new StoreBytes.Loaded(store.image(), new V3Mark(v3Index, 0)));
            return;
        }
        index = start.meta().index();
        try (InputStream state = start.open()) {
            splitter.restore(StoreBytes.read(state, start.length()));
        }
    }

    /// Continues through an index, and returns the v2 state there.
    public StoreImage through(long last, Consumer<V3Entry> v3) throws IOException {
        for (LogRecord.Entry entry = log.after(index);
                entry != null && entry.index() <= last;
                entry = log.after(index)) {
            index = entry.index();
            if (Operation.decode(entry.payload()) instanceof Operation.Batch batch) {
                V3Entry part = splitter.apply(index, new Entry(batch.time(), batch.takeCommands()))
                        .v3();
                if (part != null) {
                    v3.accept(part);
                }
            }
        }
        return store.image();
    }
}
