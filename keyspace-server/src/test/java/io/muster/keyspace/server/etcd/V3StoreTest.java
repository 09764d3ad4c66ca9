package io.muster.keyspace.server.etcd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.OldData;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class V3StoreTest {
    private static final int PAGE = 4096;

    @TempDir
    private Path root;

    private Path db;

    @BeforeEach
    void unpack() throws IOException {
        OldData.unpack(OldData.WITH_V3, root);
        db = root.resolve("m/member/snap/db");
    }

    @Test
    void countsLiveKeysInTheFileAlone() {
        assertEquals(OldData.V3_CONTENT, file(db).text());
        assertEquals(304, file(db).version());
        assertEquals(
                "105 v3 keys and 3 v3 users (alice, bob, root)",
                file(root.resolve("middle.db")).text());
        assertTrue(file(root.resolve("empty.db")).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty.db", "middle.db", "m/member/snap/db"})
    void replaysWhatTheFileLacksAndSkipsRejectedRequests(String older) throws IOException {
        Files.copy(root.resolve(older), db, REPLACE_EXISTING);
        assertEquals(OldData.V3_CONTENT, directory().text());
    }

    @Test
    void readsTheLogWithoutAFile() throws IOException {
        Files.delete(db);
        assertEquals(OldData.V3_CONTENT, directory().text());
    }

    @Test
    void prefersANewerStoreFromTheLeader() throws IOException {
        Files.move(db, db.resolveSibling("0000000000000020.snap.db"));
        Files.createFile(db.resolveSibling("0000000000000003-0000000000000020.snap"));
        Files.copy(root.resolve("empty.db"), db);
        assertEquals(OldData.V3_CONTENT, directory().text());
    }

    @Test
    void givesALowerBoundWhenTheKeysExceedTheMemory() {
        assertTrue(V3Store.summarize(db, 2000).text().startsWith("more than "));
        assertFalse(V3Store.summarize(db, 0).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PAGE})
    void oneValidMetaPageIsEnough(int damaged) throws IOException {
        byte[] bytes = Files.readAllBytes(db);
        Arrays.fill(bytes, damaged, damaged + PAGE, (byte) 0);
        Files.write(db, bytes);
        assertEquals(OldData.V3_CONTENT, directory().text());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 2 * PAGE, 5 * PAGE})
    void reportsATruncatedFile(int length) throws IOException {
        Files.write(db, Arrays.copyOf(Files.readAllBytes(db), length));
        assertFalse(directory().isEmpty());
        assertTrue(directory().text().startsWith("an unknown number of v3 keys and users (" + db + " is damaged"));
    }

    @Test
    void reportsACycleOfPages() throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(db)).order(ByteOrder.LITTLE_ENDIAN);
        for (int page = 2; page < bytes.limit() / PAGE; page++) {
            if (bytes.getShort(page * PAGE + 8) == 1) {
                bytes.putLong(page * PAGE + 24, page);
            }
        }
        Files.write(db, bytes.array());
        assertTrue(file(db).problem().contains("a cycle of pages"), file(db).text());
    }

    @Test
    void randomDamageNeverThrowsOrCountsAsEmpty() throws IOException {
        byte[] whole = Files.readAllBytes(db);
        Random random = new Random(1);
        int reported = 0;
        for (int round = 0; round < 400; round++) {
            byte[] bytes = whole.clone();
            int page = random.nextInt(bytes.length / PAGE);
            bytes[page * PAGE + random.nextInt(round % 2 == 0 ? 48 : PAGE)] = (byte) random.nextInt();
            Files.write(db, bytes);
            V3Summary summary = file(db);
            assertFalse(summary.isEmpty(), "round " + round);
            reported += summary.problem().isEmpty() ? 0 : 1;
        }
        assertTrue(reported > 20, "reported: " + reported);
    }

    @Test
    void reportsARootWithoutEtcdsBuckets() throws IOException {
        String bytes = Files.readString(db, ISO_8859_1);
        Files.writeString(db, bytes.replace("key", "kez"), ISO_8859_1);
        assertTrue(file(db).problem().contains("no bucket key"), file(db).text());
    }

    private static V3Summary file(Path file) {
        return V3Store.summarize(file, Long.MAX_VALUE);
    }

    private V3Summary directory() throws IOException {
        return V3Store.summarize(EtcdDirectory.list(root.resolve("m"), null), V3Store.UNKNOWN);
    }
}
