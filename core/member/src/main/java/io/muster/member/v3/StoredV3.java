package io.muster.member.v3;

import io.muster.keyspace.wire.V3Dump;
import io.muster.keyspace.wire.V3Mark;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.LeaseEnds;
import io.muster.storage.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/// The v3 store in a copy of a data directory, while `StoredState` applies the log. It is opened only if the state
/// uses v3.
public final class StoredV3 implements AutoCloseable {
    private final Storage storage;
    private @Nullable V3Data data;

    public StoredV3(Storage storage) {
        this.storage = storage;
    }

    public void apply(V3Entry entry) {
        data().apply(entry, EventDetail.NONE, LeaseEnds.NONE, () -> {});
    }

    /// The store after the log's last entry, until [#close].
    public V3Dump dump(V3Mark mark) {
        return data().dump(mark);
    }

    @Override
    public void close() {
        if (data != null) {
            data.close();
        }
    }

    private V3Data data() {
        if (data != null) {
            return data;
        }
        V3Data opened = new V3Data(V3Disk.ROCKSDB, storage.v3());
        data = opened;
        Storage.Recovered recovered = storage.recovered();
        opened.check(
                recovered.snapshot(),
                recovered.entriesAfter() + recovered.entries().size());
        try {
            if (recovered.snapshot().filter(opened::isBehind).isPresent()) {
                opened.load(recovered.snapshot().get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return opened;
    }
}
