package io.muster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.store.StoreImage;
import io.muster.member.replica.StoredState;
import io.muster.offline.Backup;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What builds before format 2 left in the data directory itself.
class MemberDirTest {
    /// The identity out of the way, the log, the snapshots, and the identity's name back.
    private static final int MOVES = 4;

    @TempDir
    private Path root;

    @Test
    void itOpensWholeWhereverItsMoveWasCutOff() throws IOException {
        StoreImage whole = Backup.of(old("whole"), null, root.resolve("room")).image();
        for (int done = 0; done <= MOVES; done++) {
            Path data = old("cut-off-after-" + done);
            Files.createDirectory(MemberDir.in(data));
            List<MemberDir.Move> moves = MemberDir.moves(data, null);
            assertEquals(MOVES, moves.size());
            for (MemberDir.Move move : moves.subList(0, done)) {
                move.perform();
            }
            assertEquals(done == 0, Files.exists(data.resolve("identity")), "an earlier build takes all or nothing");

            assertSame(whole, Backup.of(data, null, root.resolve("room")).image());
            assertSame(whole, StoredState.read(data, DataDir.inspect(data).orElseThrow()));
            assertEquals(List.of(), MemberDir.moves(data, null));
            // the number is the last to follow, with the next change of the members at the latest
            String format = done == MOVES ? "format=1\n" : "format=2\n";
            assertTrue(Files.readString(data.resolve("member/identity")).startsWith(format));
            assertTrue(Files.exists(data.resolve("member/wal/0000000000000001.log")));
            assertFalse(Files.exists(data.resolve("wal")));
        }
    }

    @Test
    void whatCannotBeMovedStaysWhereItIs() throws IOException {
        StoreImage whole = Backup.of(old("whole"), null, root.resolve("room")).image();
        Path linked = old("linked");
        Files.move(linked.resolve("wal"), root.resolve("elsewhere"));
        Files.createSymbolicLink(linked.resolve("wal"), Path.of("../elsewhere"));
        Path occupied = old("occupied");
        Files.createDirectories(occupied.resolve("member/snap/of-somebody"));
        for (Path data : List.of(linked, occupied)) {
            for (int start = 0; start < 2; start++) {
                assertSame(whole, StoredState.read(data, DataDir.inspect(data).orElseThrow()));
                assertSame(whole, Backup.of(data, null, root.resolve("room")).image());
                assertTrue(Files.exists(data.resolve("wal/0000000000000001.log")));
            }
        }
    }

    @Test
    void aLogNamedByItsFolderIsLeftThere() throws IOException {
        Path data = old("named");
        MemberIdentity identity = DataDir.inspect(data).orElseThrow();
        DataDir.open(data, data.resolve("wal"), identity).close();
        assertTrue(Files.exists(data.resolve("wal/0000000000000001.log")));
        DataDir.open(data, null, identity).close();
        assertTrue(Files.exists(data.resolve("member/wal/0000000000000001.log")));
    }

    @Test
    void twoMembersInOneDirectoryAreRefused() throws IOException {
        Path data = old("two");
        Files.createDirectory(MemberDir.in(data));
        Files.copy(data.resolve("identity"), data.resolve("member/identity"));
        String refusal = String.valueOf(
                assertThrows(UnusableDataDir.class, () -> DataDir.inspect(data)).getMessage());
        assertTrue(refusal.contains(data + " holds two members"), refusal);
    }

    private Path old(String name) throws IOException {
        Path data = root.resolve(name);
        OldData.unpack(OldData.CLOCK_AHEAD, data);
        Files.createDirectory(data.resolve("snap"));
        return data;
    }

    private static void assertSame(StoreImage wanted, StoreImage found) {
        assertEquals(wanted.index(), found.index());
        assertEquals(wanted.root(), found.root());
        assertTrue(wanted.index() > 0);
    }
}
