package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.Read;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the files of a machine of etcd 0.4 come to.
class V04StateTest {
    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07Z");

    @TempDir
    Path data;

    @Test
    void aLoneMachineHasCommittedAllOfItsLog() throws Exception {
        machine()
                .set(0, "/a", "1")
                .post("/queue", "job")
                .set(0, "/ttl", "x", "2031-05-06T09:08:07.123456789+02:00")
                .write(data, 1);
        V04State state = read();
        assertEquals(new V04Log.End(5, 1), state.committed());
        assertEquals(List.of(), state.rest());
        assertEquals(3, node(state, "/a").modifiedIndex());
        assertEquals("job", node(state, "/queue/4").value());
        assertEquals(
                Instant.parse("2031-05-06T07:08:07.123456789Z"),
                node(state, "/ttl").expiration());
    }

    /// Each of these was refused, so the next write gets the next index.
    @Test
    void whatWasRefusedUsesNoIndex() throws Exception {
        machine()
                .set(0, "/a", "1")
                .entry(0, "etcd:create", "{\"key\":\"/a\",\"value\":\"2\",\"unique\":false}")
                .entry(0, "etcd:compareAndSwap", "{\"key\":\"/a\",\"value\":\"2\",\"prevValue\":\"0\",\"prevIndex\":0}")
                .entry(0, "etcd:compareAndDelete", "{\"key\":\"/a\",\"prevValue\":\"\",\"prevIndex\":9}")
                .entry(0, "etcd:delete", "{\"key\":\"/b\",\"recursive\":false,\"dir\":false}")
                .entry(0, "etcd:update", "{\"key\":\"/b\",\"value\":\"2\"}")
                .entry(0, "etcd:remove", "{\"name\":\"m7\"}")
                .entry(0, "raft:nop", "")
                .join("m1", "http://h1:7001", "http://h1:4001")
                .set(0, "/a", "3")
                .write(data, 1);
        assertEquals(4, node(read(), "/a").modifiedIndex());
    }

    @Test
    void whatFellDueIsGoneSinceTheNextSync() throws Exception {
        machine()
                .set(0, "/soon", "x", "2020-01-01T00:00:00Z")
                .entry(0, "etcd:sync", "{\"time\":\"2020-01-01T00:00:01Z\"}")
                .set(0, "/a", "1")
                .write(data, 1);
        assertEquals(5, node(read(), "/a").modifiedIndex());
    }

    @Test
    void ofSeveralMachinesOnlyWhatIsSurelyCommittedBecomesTheState() throws Exception {
        machine()
                .join("m2", "http://h2:7001", "http://h2:4001")
                .set(1, "/a", "1")
                .entry(2, "raft:nop", "")
                .set(2, "/a", "2")
                .write(data, 3, "m2");
        V04State state = read();
        assertEquals(3, state.committed().index());
        assertEquals(
                List.of("m1", "m2"),
                state.image().members().present().values().stream()
                        .map(MemberInfo::name)
                        .sorted()
                        .toList());
        assertEquals(
                List.of("4/2", "5/3", "6/3"),
                state.rest().stream()
                        .map(entry -> entry.index() + "/" + entry.term())
                        .toList());
        assertEquals(3, state.image().index());
    }

    /// Machines whose files know more or less of the log agree on who they are.
    @Test
    void idsStayWhenAddressesChangeAndChangeWhenAMachineIsReplaced() throws Exception {
        V04Files files = machine().join("m2", "http://h2:7001", "http://h2:4001");
        files.write(data, 9, "m2");
        List<V04Registration> first = read().machines();
        files.join("m2", "http://h3:7001", "http://h2:4001").write(data, 9, "m2");
        List<V04Registration> moved = read().machines();
        files.entry(1, "etcd:remove", "{\"name\":\"m2\"}")
                .join("m2", "http://h3:7001", "http://h2:4001")
                .write(data, 9, "m2");
        List<V04Registration> replaced = read().machines();
        assertEquals("http://h3:7001", moved.get(1).raftUrl());
        assertEquals(first.get(1).member().id(), moved.get(1).member().id());
        assertEquals(first.getFirst(), replaced.getFirst());
        assertFalse(first.get(1).member().id() == replaced.get(1).member().id());
    }

    @Test
    void aTornEndIsCutOffAtEachOfItsBytes() throws Exception {
        V04Files files = machine().set(0, "/a", "1");
        int sound = files.log().length;
        byte[] whole = files.set(0, "/b", "2").log();
        files.write(data, 1);
        for (int end = sound; end < whole.length; end++) {
            Files.write(data.resolve("log"), Arrays.copyOf(whole, end));
            assertEquals(3, read().committed().index(), "cut at " + end);
            // A file may have got its length before its content. Only a blank is missing from the last of these.
            Files.write(data.resolve("log"), Arrays.copyOf(Arrays.copyOf(whole, end), whole.length + 100));
            assertEquals(end == whole.length - 1 ? 4 : 3, read().committed().index(), "zeros from " + end);
        }
    }

    @Test
    void damageBeforeSoundEntriesIsRefusedWithItsPlace() throws Exception {
        V04Files files = machine();
        int begin = files.log().length;
        byte[] whole =
                files.set(0, "/a", "1").set(0, "/b", "2").set(0, "/c", "3").log();
        files.write(data, 1);
        for (int offset : new int[] {begin, begin + 7, begin + 8, begin + 9, begin + 12}) {
            byte[] damaged = whole.clone();
            damaged[offset] = (byte) 0xFF;
            Files.write(data.resolve("log"), damaged);
            String message = String.valueOf(
                    assertThrows(Damage.class, this::read, "at " + offset).getMessage());
            assertTrue(message.startsWith(data.resolve("log") + " is damaged at byte " + begin + ":"), message);
        }
    }

    @Test
    void aSnapshotIsContinuedByTheLog() throws Exception {
        V04Files.snapshot(data, 700, 2, store(500));
        new V04Files()
                .after(698)
                .set(2, "/old", "1")
                .set(2, "/old", "2")
                .set(2, "/new", "3")
                .write(data, 0);
        V04State state = read();
        assertEquals(new V04Log.End(701, 3), state.committed());
        assertEquals(501, node(state, "/new").createdIndex());
        assertEquals("kept", node(state, "/old").value());
    }

    @Test
    void aLargeStoreIsReadInPieces() throws Exception {
        String value = "0123456789".repeat(50_000);
        V04Files.snapshot(data, 700, 2, store(500).replace("kept", value));
        new V04Files().after(700).set(2, "/new", "3").write(data, 0);
        assertEquals(value, node(read(), "/old").value());
    }

    @Test
    void aSpoiltSnapshotIsNamedWhenTheLogDoesNotReplaceIt() throws Exception {
        Path snapshot = V04Files.snapshot(data, 700, 2, store(500));
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length / 2] ^= 1;
        Files.write(snapshot, bytes);
        new V04Files().after(690).set(2, "/new", "3").write(data, 0);
        assertTrue(String.valueOf(assertThrows(Damage.class, this::read).getMessage())
                .startsWith(snapshot + " is damaged"));

        machine().set(0, "/a", "1").write(data, 0);
        assertEquals(3, read().committed().index());
    }

    @Test
    void aFileThatIsCalledLogIsNoLogOfEtcd() throws Exception {
        Files.writeString(data.resolve("log"), "started\n");
        assertFalse(V04Directory.find(data).isPresent());
    }

    private static V04Files machine() throws IOException {
        return new V04Files().join("m1", "http://h1:7001", "http://h1:4001").set(0, "/first", "0");
    }

    private static String store(long index) {
        String node = "\"ExpireTime\":\"0001-01-01T00:00:00Z\",\"ACL\":\"\"";
        return "{\"Root\":{" + node + ",\"Children\":{\"old\":{\"CreatedIndex\":4,\"ModifiedIndex\":4," + node
                + ",\"Value\":\"kept\",\"Children\":null}}},\"WatcherHub\":null,\"CurrentIndex\":" + index + "}";
    }

    private V04State read() throws IOException {
        return V04State.read(V04Directory.find(data).orElseThrow(), NOW);
    }

    private static Node node(V04State state, String key) {
        Store store = new Store(1);
        store.restore(state.image());
        Read read = new Read(Key.of(key), false, false, Read.Consistency.LOCAL);
        return assertInstanceOf(Event.class, store.get(read, NOW)).node();
    }
}
