package io.muster.member.bolt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.grpc.log.V3Command;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.MvccView;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.lease.Leases;
import io.muster.offline.BoltSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayRowsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void laterCommandsHaveTheSameEffectOnAnImportedStore(int seed) throws IOException {
        RandomStore random = new RandomStore(new Random(seed));
        MvccStore original = random.filled(200);
        if (seed % 4 == 0) {
            original.continueAt(5000);
        }
        MvccStore copy = imported(original);
        for (int i = 0; i < 200; i++) {
            V3Command.Builder command = i % 20 == 0 ? expiry(original) : random.command(original);
            assertEquals(
                    RandomStore.apply(original, command).results(),
                    RandomStore.apply(copy, command).results());
            assertEquals(original.state(), copy.state());
        }
    }

    // It takes effect only with the lease's stamp.
    private static V3Command.Builder expiry(MvccStore store) {
        V3Command.Builder command = V3Command.newBuilder();
        try (MvccView view = store.view()) {
            Leases.forEach(view.tables(), lease -> command.getLeaseBuilder()
                    .getTimeLeftBuilder()
                    .setId(lease.getId())
                    .setStamp(lease.getStamp()));
        }
        return command;
    }

    private MvccStore imported(MvccStore store) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (MvccView view = store.view()) {
            new BoltExport(_ -> {}, view).forReplay(new byte[1]).write(bytes::write);
        }
        MemoryBackend backend = new MemoryBackend();
        try (BoltSnapshot file =
                BoltSnapshot.open(Files.write(directory.resolve("db"), bytes.toByteArray()), (_, _, _) -> {})) {
            file.loadForReplay(backend);
        }
        return new MvccStore(backend);
    }
}
