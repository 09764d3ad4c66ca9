package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Entry;
import io.muster.keyspace.store.Store;
import io.muster.keyspace.store.StoreImage;
import io.muster.keyspace.store.Tree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayTest {
    private static final Instant NOW = Instant.parse("2026-05-01T00:00:00Z");
    private static final String VERSION = "/0/version";

    @TempDir
    private Path root;

    private final LogWriter log = new LogWriter(true).begin(1, 2);

    @Test
    void allNamespacesUseOneIndexAndRefusedRequestsNone() throws IOException {
        log.set("/1/a", "1") // 1
                .set(VERSION, "3.4.0") // 2
                .request("PUT", "/1/a", "2", out -> out.writeBool(8, false))
                .request("PUT", "/2/users", "", out -> out.writeBool(5, true)) // 3
                .request("PUT", "/2/users", "", out -> {
                    out.writeBool(5, true);
                    out.writeBool(8, false);
                })
                .request("QGET", "/1/a", "", _ -> {})
                .request("DELETE", "/1", "", out -> out.writeBool(12, true))
                .entry(1, EtcdEntry.REQUEST, new byte[0])
                .entry(1, EtcdEntry.REQUEST, LogWriter.message(out -> {
                    out.writeByteArray(4, LogWriter.text("a write of the v3 API"));
                    out.writeByteArray(100, LogWriter.text("header"));
                }))
                .request("POST", "/1/queue", "job", _ -> {}); // 4
        StoreImage image = replay().image();
        assertEquals(4, image.index());
        assertEquals(new Tree.File("1", null, 1, 1), child(image.root(), "a"));
        assertEquals(
                List.of("00000000000000000004"),
                List.copyOf(((Tree.Directory) child(image.root(), "queue"))
                        .children()
                        .keySet()));
    }

    @Test
    void expirationsArePointsInTime() throws IOException {
        long second = 1_000_000_000L;
        long soon = 1_700_000_000L * second + 7;
        log.request("PUT", "/1/soon", "x", out -> out.writeInt64(9, soon))
                .request("PUT", "/1/late", "x", out -> out.writeInt64(9, soon + 5))
                .request("SYNC", "", "", out -> out.writeInt64(15, soon + 1));
        StoreImage image = replay().image();
        assertEquals(3, image.index());
        assertEquals(List.of("late"), List.copyOf(image.root().children().keySet()));
        assertEquals(
                Instant.ofEpochSecond(0, soon + 5), child(image.root(), "late").expiration());
    }

    @Test
    void conditionsCompareTheOriginalBytes() throws IOException {
        byte[] latin1 = {(byte) 0xE9};
        log.request("PUT", "/1/a", "", out -> out.writeByteArray(4, latin1))
                .request("PUT", "/1/a", "refused", out -> out.writeString(6, "\uFFFD"))
                .request("DELETE", "/1/a", "", out -> out.writeByteArray(6, new byte[] {(byte) 0xE8}))
                .request("PUT", "/1/a", "swapped", out -> out.writeByteArray(6, latin1));
        assertEquals(
                new Tree.File("swapped", null, 2, 1), child(replay().image().root(), "a"));
    }

    @Test
    void etcd35RefusesToUpdateDirectories() throws IOException {
        LogWriter.Fields update = out -> {
            out.writeBool(8, true);
            out.writeInt64(9, Long.MAX_VALUE);
        };
        log.request("PUT", "/1/dir", "", out -> out.writeBool(5, true))
                .set(VERSION, "3.4.0")
                .request("PUT", "/1/dir", "", update)
                .set(VERSION, "3.5.0")
                .request("PUT", "/1/dir", "", update);
        assertEquals(4, replay().image().index());
    }

    @Test
    void membersChangeAsInTheOriginal() throws IOException {
        log.members(MemberEntry.ADD, 0xa, "{\"id\":10,\"peerURLs\":[\"http://a:1\"],\"name\":\"a\"}") // 1
                .members(MemberEntry.ADD, 0xb, "{\"id\":11,\"peerURLs\":[\"http://b:1\"],\"name\":\"b\"}") // 2
                .members(MemberEntry.ADD, 0xc, "{\"id\":12,\"peerURLs\":[\"http://b:1\"]}") // refused
                .members(MemberEntry.UPDATE, 0xa, "{\"id\":10,\"peerURLs\":[\"http://a:2\"]}") // 3
                .set("/0/members/a/attributes", "{\"name\":\"a\",\"clientURLs\":[\"http://a:3\"]}") // 4
                .members(MemberEntry.REMOVE, 0xb, "") // 5, 6
                .members(MemberEntry.ADD, 0xb, "{\"id\":11,\"peerURLs\":[\"http://b:9\"]}") // refused
                .members(MemberEntry.ADD_LEARNER, 0xd, "{\"id\":13,\"peerURLs\":[\"http://d:1\"]}"); // 7
        Replay replay = replay();
        StoreImage image = replay.image();
        assertEquals(7, image.index());
        assertEquals(
                List.of(
                        new MemberInfo(0xa, "a", List.of("http://a:2"), List.of("http://a:3")),
                        new MemberInfo(0xd, "", List.of("http://d:1"), List.of(), true)),
                List.copyOf(image.members().present().values()));
        assertEquals(List.of(0xbL), List.copyOf(image.members().removed()));
        assertEquals(List.of(0xaL), replay.group().asOf(99).voters());
        assertEquals(List.of(0xaL, 0xdL), replay.group().asOf(99).members());
    }

    @Test
    void rejectedChangesOfLearnersHaveNoEffect() throws IOException {
        log.members(MemberEntry.ADD, 1, "{\"peerURLs\":[\"http://a:1\"]}") // 1
                .members(MemberEntry.ADD, 1, "{\"isPromote\":true}") // not a learner
                .members(MemberEntry.ADD_LEARNER, 2, "{\"peerURLs\":[\"http://b:1\"]}") // 2
                .members(MemberEntry.ADD_LEARNER, 3, "{\"peerURLs\":[\"http://c:1\"]}"); // too many learners
        Replay replay = replay();
        assertEquals(List.of(1L, 2L), replay.group().asOf(99).members());
        assertEquals(List.of(2L), List.copyOf(replay.fork().image().members().learners()));

        log.members(MemberEntry.ADD, 2, "{\"isPromote\":true}") // 3
                .members(MemberEntry.ADD_LEARNER, 4, "{\"peerURLs\":[\"http://c:1\"]}") // 4
                .members(MemberEntry.ADD, 4, "{\"isPromote\":true}"); // 5
        replay = replay();
        assertEquals(List.of(1L, 2L, 4L), replay.group().asOf(99).voters());
        assertEquals(5, replay.index());
    }

    @Test
    void whatComesAfterAnImageCanBeDoneToItElsewhere() throws IOException {
        log.set("/1/a", "1")
                .state(1, 1, 1)
                .request("PUT", "/1/a", "2", out -> out.writeInt64(9, Long.MAX_VALUE))
                .members(MemberEntry.ADD, 0xa, "{\"id\":10,\"peerURLs\":[\"http://a:1\"],\"name\":\"a\"}")
                .set("/2/enabled", "true")
                .request("SYNC", "", "", out -> out.writeInt64(15, 5));
        log.save(root.resolve("log"));
        Replay replay = new Replay(Namespaces.EMPTY, new EtcdGroup(List.of(), List.of()), NOW);
        EtcdLog read = new EtcdLog(0, 0, replay::apply);
        new WalReader(read).readOn(List.of(root.resolve("log")), false);
        assertEquals(1, read.committed());

        Store other = new Store(Store.DEFAULT_HISTORY_SIZE);
        other.restore(replay.image());
        for (EtcdEntry entry : read.uncommitted()) {
            other.apply(new Entry(Instant.EPOCH, replay.translate(entry)));
        }
        assertEquals(replay.image(), other.image());
        assertEquals(4, other.index());
        assertTrue(other.access().enabled());
    }

    @Test
    void onlyCommittedEntriesCountAndAnOtherLeadersReplaceTheRest() throws IOException {
        log.set("/1/a", "1")
                .set("/1/b", "lost")
                .set("/1/c", "lost")
                .state(1, 1, 1)
                .entry(2, 3, EtcdEntry.REQUEST, LogWriter.requestBytes("PUT", "/1/d", "new", _ -> {}))
                .state(3, 2, 2);
        assertEquals(
                List.of("a", "d"),
                List.copyOf(replay().image().root().children().keySet()));

        log.entry(2, 4, EtcdEntry.REQUEST, new byte[0]);
        assertThrows(Damage.class, this::replay, "a committed entry cannot be replaced");
    }

    @Test
    void aGapIsDamage() {
        log.set("/1/a", "1").entry(3, 1, EtcdEntry.REQUEST, new byte[0]);
        String message = String.valueOf(assertThrows(Damage.class, this::replay).getMessage());
        assertTrue(message.contains("the entries before 3 are missing, from 2 on"), message);
    }

    private static Tree child(Tree.Directory directory, String name) {
        return Objects.requireNonNull(directory.children().get(name));
    }

    private Replay replay() throws IOException {
        Path file = root.resolve("log");
        Files.write(file, log.bytes());
        Replay replay = new Replay(Namespaces.EMPTY, new EtcdGroup(List.of(), List.of()), NOW);
        EtcdLog read = new EtcdLog(0, 0, replay::apply);
        new WalReader(read).readOn(List.of(file), false);
        for (EtcdEntry entry : read.uncommitted()) {
            replay.apply(entry);
        }
        return replay;
    }
}
