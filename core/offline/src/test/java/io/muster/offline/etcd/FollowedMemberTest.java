package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import io.muster.member.replica.StoredState;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowedMemberTest {
    private static final String FIRST = "0000000000000000-0000000000000000.wal";
    private static final String SECOND = "0000000000000001-0000000000000005.wal";

    @TempDir
    private Path root;

    private Path old;
    private Path wal;
    private FileChannel lock;

    @BeforeEach
    void start() throws IOException {
        old = root.resolve("old");
        wal = Files.createDirectories(old.resolve("member/wal"));
        Files.createFile(wal.resolve(FIRST));
        lock(FIRST);
    }

    @AfterEach
    void stop() throws IOException {
        lock.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGrowingLogIsReadAsItComesAndTakenOverAtTheEnd(boolean padded) throws IOException {
        LogWriter log = begun(padded);
        show(FIRST, log.bytes(), padded);
        FollowedMember member = FollowedMember.begin(old, null);
        assertEquals(7, member.memberId());
        assertEquals(Map.of("a", "1"), values(member));

        int before = log.bytes().length;
        log.set("/1/b", "x".repeat(1000));
        byte[] whole = log.bytes();
        for (int length = before; length < whole.length; length += 77) {
            show(FIRST, Arrays.copyOf(whole, length), padded);
            assertTrue(member.readOn());
            assertEquals(Map.of("a", "1"), values(member), "half a record, " + length);
        }
        log.set("/1/b", "2").state(1, 7, 4);
        log.save(wal.resolve(FIRST));
        assertTrue(member.readOn());
        assertEquals(Map.of("a", "1", "b", "2"), values(member));

        log.record(WalRecord.CHECKSUM, null).set("/1/c", "3");
        show(SECOND, log.bytes(), padded);
        lock(SECOND);
        assertTrue(member.readOn());
        Files.move(wal.resolve(FIRST), root.resolve(FIRST));
        log.set("/1/a", "4");
        show(SECOND, log.bytes(), padded);
        lock.close();
        assertFalse(member.readOn(), "the old member has stopped");
        Map<String, String> all = Map.of("a", "4", "b", "2", "c", "3");
        assertEquals(all, values(member));
        StoreImage last = member.image();
        assertTrue(member.takeOver(_ -> {}));

        prepare(old);
        assertEquals(last.root(), stored(old).root());
        Path copy = Files.createDirectories(root.resolve("copy/member/wal"));
        Files.move(root.resolve(FIRST), copy.resolve(FIRST));
        Files.copy(wal.resolve(SECOND), copy.resolve(SECOND));
        prepare(root.resolve("copy"));
        StoreImage other = stored(root.resolve("copy"));
        assertEquals(other.root(), stored(old).root(), "as when the stopped member is taken over");
        assertEquals(other.index(), stored(old).index());
        assertEquals(other.members(), stored(old).members());
    }

    @Test
    void pastStatesAreToldByTheirIndex() throws IOException {
        LogWriter log = begun(true).state(1, 7, 2);
        show(FIRST, log.bytes(), true);
        FollowedMember member = FollowedMember.begin(old, null);
        long index = member.image().index();
        member.remember();
        log.set("/1/a", "2").set("/1/a", "3").state(1, 7, 4).set("/1/a", "4");
        show(FIRST, log.bytes(), true);
        member.readOn();
        Map<Long, Tree.Directory> trees =
                member.recall(Set.of(index - 1, index, index + 1, index + 2, index + 3, index + 4));
        assertEquals(Set.of(index, index + 1, index + 2, index + 3), trees.keySet());
        trees.forEach((at, tree) -> assertEquals(Map.of("a", Long.toString(at - index + 1)), values(tree)));
        assertEquals(Map.of("a", "4"), values(member));
    }

    @Test
    void aMemberThatWasStartedAgainIsFollowedOn() throws IOException {
        LogWriter log = begun(true);
        show(FIRST, log.bytes(), true);
        FollowedMember member = FollowedMember.begin(old, null);
        assertFalse(member.takeOver(_ -> {}));
        assertFalse(Files.exists(old.resolve("muster")));
        log.set("/1/a", "2");
        show(FIRST, log.bytes(), true);
        assertTrue(member.readOn());
        assertEquals(Map.of("a", "2"), values(member));
    }

    @Test
    void theLogMayBeElsewhere() throws IOException {
        show(FIRST, begun(true).bytes(), true);
        Path elsewhere = Files.move(wal, root.resolve("log"));
        FollowedMember member = FollowedMember.begin(old, elsewhere);
        assertFalse(member.takeOver(_ -> {}));
        assertFalse(Files.exists(elsewhere.resolve("muster")));
        lock.close();
        assertFalse(member.readOn());
        assertTrue(member.takeOver(_ -> {}));
        try (DataDir opened = DataDir.open(old, elsewhere, DataDir.inspect(old).orElseThrow())) {
            assertEquals(elsewhere.resolve("muster"), opened.wal());
        }
    }

    @Test
    void anInterruptedSwitchLeavesNothing() throws IOException {
        show(FIRST, begun(true).bytes(), true);
        FollowedMember member = FollowedMember.begin(old, null);
        lock.close();
        assertFalse(member.readOn());
        Thread.currentThread().interrupt();
        try {
            assertThrows(Exception.class, () -> member.takeOver(_ -> {}));
        } finally {
            assertTrue(Thread.interrupted());
        }
        assertFalse(Files.exists(old.resolve("muster")));
    }

    @Test
    void whatCannotBeFollowedIsSaid() throws IOException {
        show(FIRST, begun(true).bytes(), true);
        lock.close();
        assertRefused(old, "no etcd runs on " + old + ", so there is nothing to follow");
        prepare(old);
        assertRefused(old, old + " was taken over already");
        assertRefused(old.resolve("muster"), "belongs to this version's etcd");
        assertRefused(root, root + " has no data of etcd 2 or 3");
        Path v04 = Files.createDirectories(root.resolve("v04"));
        Files.writeString(v04.resolve("log"), "       1\nx");
        Files.writeString(v04.resolve("conf"), "{}");
        assertRefused(v04, "was written by etcd 0.4, which cannot be followed");
    }

    private static LogWriter begun(boolean padded) {
        return new LogWriter(padded)
                .begin(7, 8)
                .members(MemberEntry.ADD, 7, "{\"id\":7,\"peerURLs\":[\"http://a:1\"],\"name\":\"a\"}")
                .state(1, 7, 1)
                .set("/1/a", "1");
    }

    // etcd 3 lays a file down as zeros.
    private void show(String file, byte[] bytes, boolean padded) throws IOException {
        Files.write(wal.resolve(file), padded ? Arrays.copyOf(bytes, 1 << 16) : bytes);
    }

    private void lock(String file) throws IOException {
        FileChannel before = lock;
        lock = FileChannel.open(wal.resolve(file), StandardOpenOption.WRITE);
        lock.lock();
        if (before != null) {
            before.close();
        }
    }

    private static void assertRefused(Path dataDir, String reason) {
        UnusableDataDir refusal = assertThrows(UnusableDataDir.class, () -> FollowedMember.begin(dataDir, null));
        assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::getMessage);
    }

    private static Map<String, String> values(FollowedMember member) throws IOException {
        return values(member.image().root());
    }

    private static Map<String, String> values(Tree.Directory directory) {
        Map<String, String> values = new TreeMap<>();
        directory.children().forEach((name, node) -> values.put(name, ((Tree.File) node).value()));
        return values;
    }

    private static void prepare(Path dataDir) {
        Takeover.prepare(new DataSettings(dataDir, null, Retention.DEFAULT, 0), "m", false, true, _ -> {});
    }

    private static StoreImage stored(Path dataDir) {
        return StoredState.read(dataDir, DataDir.inspect(dataDir).orElseThrow());
    }
}
