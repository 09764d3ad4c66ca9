package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.storage.SnapshotContent;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// A replica of keys and values that counts what the engine asks of it.
final class MapReplica implements Replica {
    private final int clusterVersion;
    private Map<String, String> values = new TreeMap<>();
    private long index;

    int snapshots;
    int loads;
    int applied;
    /// Snapshots are saved only once this is complete.
    CompletableFuture<Void> ready = CompletableFuture.allOf();

    MapReplica(int clusterVersion) {
        this.clusterVersion = clusterVersion;
    }

    Map<String, String> values() {
        return values;
    }

    void restart() {
        values = new TreeMap<>();
        index = 0;
        applied = 0;
    }

    @Override
    public Instant stamp(BooleanSupplier clockBeingSet) {
        return Instant.EPOCH;
    }

    @Override
    public void apply(Operation.Batch batch, long raftIndex) {
        assertTrue(raftIndex > index, "applied twice");
        Command.Set set = (Command.Set) batch.takeCommands().getFirst();
        values.put(set.key().path(), set.value());
        index = raftIndex;
        applied++;
    }

    @Override
    public void groupChanged() {}

    @Override
    public SnapshotContent snapshot(long raftIndex) {
        snapshots++;
        Map<String, String> image = new TreeMap<>(values);
        return new SnapshotContent() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                DataOutputStream data = new DataOutputStream(out);
                data.writeInt(image.size());
                for (Map.Entry<String, String> entry : image.entrySet()) {
                    data.writeUTF(entry.getKey());
                    data.writeUTF(entry.getValue());
                }
            }

            @Override
            public void whenReady(Runnable task) {
                var _ = ready.thenRun(task);
            }
        };
    }

    @Override
    public int clusterVersion() {
        return clusterVersion;
    }

    @Override
    public Runnable load(InputStream snapshot, long length, long raftIndex) throws IOException {
        loads++;
        DataInputStream data = new DataInputStream(snapshot);
        Map<String, String> image = new TreeMap<>();
        for (int left = data.readInt(); left > 0; left--) {
            image.put(data.readUTF(), data.readUTF());
        }
        return () -> {
            values = image;
            index = raftIndex;
        };
    }
}
