package io.muster.member.bolt;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.mvcc.MvccStore;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.offline.BoltSnapshot;
import io.muster.offline.etcd.BoltFile;
import io.muster.offline.etcd.BoltImport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A mutated file fails its checksum. Without that check, it gives a usable store or an error that names the file.
/// `-Dbolt.mutations=N` tries more files.
@Timeout(600)
@Tag("integration")
class BoltFuzzTest {
    private static final int PAGE = 4096;
    private static final List<Integer> EXTREMES =
            List.of(0, 1, 2, -1, 16, 0xffff, 1 << 20, 1 << 30, Integer.MAX_VALUE, Integer.MIN_VALUE);

    @TempDir
    private Path root;

    @Test
    void mutatedFilesAreReadOrRefusedClearly() throws IOException {
        List<byte[]> originals = new ArrayList<>();
        for (int commands : List.of(0, 40, 400)) {
            originals.add(RandomStore.export(new RandomStore(new Random(commands)).filled(commands)));
        }
        Path file = root.resolve("db");
        int refused = 0;
        int mutations = Integer.getInteger("bolt.mutations", 1000);
        for (int seed = 0; seed < mutations; seed++) {
            byte[] original = originals.get(seed % originals.size());
            byte[] mutated = mutate(original, new Random(seed));
            Files.write(file, mutated);
            if (!Arrays.equals(original, mutated)) {
                assertNotEquals(BoltSnapshot.Checksum.VALID, BoltSnapshot.checksum(file, (_, _, _) -> {}));
            }
            try {
                read(file);
            } catch (IOException e) {
                assertTrue(String.valueOf(e.getMessage()).startsWith(file + " "), "seed " + seed + ": " + e);
                refused++;
            } catch (MalformedBytesException e) {
                refused++;
            } catch (RuntimeException | OutOfMemoryError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertTrue(refused > mutations / 3 && refused < mutations, refused + " files were refused");
    }

    // The import comes first, because a takeover has no other check.
    private static void read(Path file) throws IOException {
        try (BoltFile db = BoltFile.open(file)) {
            MvccStore store = BoltImport.load(db, new MemoryBackend(), (_, _) -> {});
            var _ = store.purge();
            var _ = RandomStore.export(store);
        }
        try (BoltSnapshot snapshot = BoltSnapshot.open(file, (_, _, _) -> {})) {
            var _ = snapshot.status();
            if (snapshot.isFromMuster()) {
                var _ = SnapshotFile.read(snapshot.v2());
            }
        }
    }

    private static byte[] mutate(byte[] original, Random random) {
        if (random.nextInt(20) == 0) {
            return Arrays.copyOf(original, random.nextInt(original.length));
        }
        ByteBuffer file = ByteBuffer.wrap(original.clone()).order(ByteOrder.LITTLE_ENDIAN);
        List<Integer> nodes = new ArrayList<>();
        for (int at = 0; at + PAGE <= original.length; at += PAGE * (1 + file.getInt(at + 12))) {
            nodes.add(at);
        }
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            int node = nodes.get(random.nextInt(nodes.size()));
            // Most of the structure is in the header and the first elements.
            int at = node + 4 * random.nextInt(random.nextBoolean() ? 20 : 80);
            switch (random.nextInt(5)) {
                case 0 -> file.putInt(at, EXTREMES.get(random.nextInt(EXTREMES.size())));
                case 1 -> file.putInt(at, nodes.get(random.nextInt(nodes.size())) / PAGE);
                case 2 -> file.put(node + 8, original, nodes.get(random.nextInt(nodes.size())) + 8, PAGE - 8);
                case 3 -> flip(file, at + random.nextInt(4), random);
                default -> flip(file, node + random.nextInt(PAGE), random);
            }
            if (node < 2 * PAGE && random.nextBoolean()) {
                file.putLong(node + BoltPages.HEADER + BoltPages.META_FIELDS, BoltPages.checksum(file, node + 16));
            }
        }
        return file.array();
    }

    private static void flip(ByteBuffer file, int at, Random random) {
        file.put(at, (byte) (file.get(at) ^ (1 << random.nextInt(8))));
    }
}
