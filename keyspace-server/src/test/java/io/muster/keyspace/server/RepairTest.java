package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.RepairGrant;
import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.Member;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members with real files, in which a bit flips.
@Tag("integration")
class RepairTest {
    private static final String ALL_V3_KEYS = "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"serializable\":true}";

    @TempDir
    private Path root;

    private Servers servers;
    private final List<Place> places = new ArrayList<>();
    private final List<KeyspaceServer> members = new ArrayList<>();

    @BeforeEach
    void open() {
        servers = new Servers(root);
    }

    @AfterEach
    void close() {
        servers.close();
    }

    @Test
    void aLeaderRepairsItsWalWhileItRuns() throws Exception {
        startCluster(3);
        int leader = members.indexOf(members.stream()
                .filter(member -> member.status().leaderId() == member.self().id())
                .findFirst()
                .orElse(members.getFirst()));
        KeyspaceServer server = members.get(leader);
        Member damaged = server.current().member();
        flipValueInWal(leader);

        // A pod that is told to stop follows its member through the repair.
        Eventually.await("the next run", () -> !server.awaitServing(Duration.ofMinutes(1))
                .orElseThrow(() -> new AssertionError("it did not wait for the repair"))
                .member()
                .equals(damaged));
        awaitRepair(leader);
        assertTrue(get(leader, "/v2/keys/k").contains("acknowledged"));
        server.close();
        assertTrue(server.awaitServing(Duration.ofDays(1)).isEmpty());
    }

    @Test
    void aDamagedMemberFindsTheOthersAfterAllHaveMoved() throws Exception {
        startCluster(3);
        members.forEach(KeyspaceServer::close);
        flipValueInWal(2);
        places.replaceAll(place -> servers.place(place.name()));
        members.set(0, start(0));
        members.set(1, start(1));
        // Members that have completed their moves no longer announce their addresses.
        for (Place moved : places.subList(0, 2)) {
            Eventually.await("the move", () -> get(0, "/v2/members").contains(moved.peerUrl()));
        }

        var damaged = new FutureTask<>(() -> start(2));
        Thread.ofVirtual().start(damaged);
        try {
            members.set(2, damaged.get(1, TimeUnit.MINUTES));
        } finally {
            damaged.cancel(true);
        }

        awaitRepair(2);
        assertTrue(get(2, "/v2/keys/k").contains("acknowledged"));
        Eventually.await(
                "its move", () -> get(0, "/v2/members").contains(places.get(2).peerUrl()));
    }

    @Test
    void aMemberRepairsItsV3Store() throws Exception {
        startCluster(3);
        String value = putLargeV3Value();
        damageV3Store(1);

        awaitRepair(1);
        Eventually.await("the value", () -> rangeAll(1).contains(value));
    }

    @Test
    void aMemberThatCannotStartWaitsForAQuorumWithoutIt() throws Exception {
        startCluster(3);
        members.get(1).close();
        members.get(2).close();
        flipValueInWal(1);
        String checked = DataDirCheck.of(ServerConfig.parse(places.get(1).flags(), Map.of()))
                .warnings()
                .toString();
        assertTrue(checked.contains("a start waits until the other members grant its repair"), checked);
        var restart = new FutureTask<>(() -> start(1));
        Thread.ofPlatform().start(restart);
        Eventually.await("doctor's finding", () -> get(0, "/muster/doctor").contains("is damaged at offset"));
        assertFalse(Files.exists(file(1, "quarantine")));

        members.set(2, start(2));
        members.set(1, restart.get(1, TimeUnit.MINUTES));
        awaitRepair(1);
        assertTrue(get(1, "/v2/keys/k").contains("acknowledged"));
    }

    @Test
    void aMemberWithoutItsV3StoreGivesTheSurvivorItsLog() throws Exception {
        startCluster(3);
        members.get(2).close();
        String value = putLargeV3Value();
        Eventually.await("the value", () -> rangeAll(1).contains(value));
        members.get(0).close();
        members.get(1).close();
        try (Stream<Path> files = Files.walk(file(1, "v3"))) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                Files.delete(table);
            }
        }
        members.set(2, start(2));
        members.set(1, start(1));

        awaitRepair(1);
        Eventually.await(
                "the value", () -> rangeAll(1).contains(value) && rangeAll(2).contains(value));
    }

    @Test
    void aDamagedMemberKeepsServingWhileTheQuorumNeedsIt() throws Exception {
        startCluster(3);
        members.get(2).close();
        flipValueInWal(1);
        Eventually.await("the mark", () -> Files.exists(file(1, "damaged")));

        Eventually.await("a write", () -> servers.put(places.get(1), "/later", "v") / 100 == 2);
        assertTrue(get(1, "/health").contains("ALARM CORRUPT"));
        assertFalse(Files.exists(file(1, "quarantine")));
        members.set(2, start(2));
        awaitRepair(1);
    }

    @Test
    void aLossAtTheEndOfTheWalIsRecordedForTheNextStart() throws Exception {
        startCluster(1);
        Path segment = file(0, "wal/0000000000000001.log");
        try (RandomAccessFile access = new RandomAccessFile(segment.toFile(), "rw")) {
            int value = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("acknowledged");
            access.seek(value);
            access.write(new byte[(int) access.length() - value]);
        }
        Eventually.await("the mark", () -> Files.exists(file(0, "damaged")));
        assertTrue(Files.exists(file(0, "wal-end")));
    }

    @Test
    void aMemberUnderRepairRefusesAForcedStart() throws Exception {
        startCluster(1);
        members.getFirst().close();
        Files.createFile(file(0, "lacking"));
        Files.writeString(file(0, "damaged"), "format=1 stage=granted term=2 vote=0\na file is damaged\n");

        StartFailure refusal =
                assertThrows(StartFailure.class, () -> servers.start(places.getFirst(), "--force-new-cluster"));
        assertTrue(String.valueOf(refusal.getMessage()).contains("was being repaired"), refusal::getMessage);
        assertFalse(Files.exists(file(0, "quarantine")));
    }

    @Test
    void aSingleMemberRefusesADamagedWal() throws Exception {
        startCluster(1);
        members.getFirst().close();
        Files.delete(file(0, "wal-end"));
        Path segment = flipValueInWal(0);

        String refusal =
                String.valueOf(assertThrows(StartFailure.class, () -> start(0)).getMessage());
        assertTrue(refusal.startsWith("log file " + segment + " is damaged at offset "), refusal);
        assertTrue(
                refusal.contains("etcdctl recover --salvage --data-dir "
                        + places.getFirst().dataDir()),
                refusal);
    }

    @Test
    void aSingleMemberRemembersDamageUntilTheFileIsRestored() throws Exception {
        startCluster(1);
        String value = putLargeV3Value();
        Path blob = damageV3Store(0);
        assertTrue(rangeAll(0).contains("data is damaged"));
        members.getFirst().close();

        members.set(0, start(0));
        assertTrue(get(0, "/health").contains("ALARM CORRUPT"));
        assertTrue(get(0, "/metrics").contains("\nmuster_data_damaged 1\n"));
        Eventually.await("a write", () -> servers.put(places.getFirst(), "/later", "v") / 100 == 2);

        flip(blob, Files.size(blob) / 2);
        Eventually.await("health", () -> get(0, "/health").contains("true"));
        assertTrue(rangeAll(0).contains(value));
    }

    private void startCluster(int size) throws Exception {
        for (int i = 0; i < size; i++) {
            places.add(servers.place("m" + i));
        }
        for (int i = 0; i < size; i++) {
            members.add(start(i));
        }
        Eventually.await("a write", () -> servers.put(places.getFirst(), "/k", "acknowledged") / 100 == 2);
        for (int i = 0; i < size; i++) {
            int member = i;
            // A member that has missed the first election counts only after a write of its own.
            Eventually.await(
                    "a member that counts",
                    () -> get(member, "/v2/keys/k?quorum=true").contains("acknowledged")
                            && !Files.exists(file(member, "lacking")));
            Eventually.await(
                    "the raise", () -> members.get(member).view().cluster().version() == ClusterRecord.LATEST_VERSION);
        }
    }

    private KeyspaceServer start(int member) throws StartFailure, InterruptedException {
        return servers.start(
                places.get(member),
                "--corrupt-check-time=200ms",
                "--initial-cluster=" + places.stream().map(Place::listed).collect(Collectors.joining(",")));
    }

    private void awaitRepair(int member) {
        Eventually.await(
                "the end of the repair",
                () -> Files.exists(file(member, "quarantine"))
                        && !Files.exists(file(member, "lacking"))
                        && get(member, "/health").contains("true")
                        && members.get(member).view().cluster().repair().equals(RepairGrant.NONE));
        assertEquals(places.size(), members.get(member).view().voters().size());
        assertTrue(members.get(member)
                .view()
                .voters()
                .contains(members.get(member).self().id()));
    }

    private String putLargeV3Value() {
        byte[] bytes = new byte[200_000];
        new Random(1).nextBytes(bytes);
        String value = Base64.getEncoder().encodeToString(bytes);
        String body = "{\"key\":\"aw==\",\"value\":\"" + value + "\"}";
        Eventually.await(
                "a v3 write",
                () -> servers.send("POST", places.getFirst(), "/v3/kv/put", "application/json", body)
                                .statusCode()
                        == 200);
        return value;
    }

    // A stop flushes the store.
    private Path damageV3Store(int member) throws Exception {
        Eventually.await("the value", () -> rangeAll(member).length() > 200_000);
        members.get(member).close();
        Path largest;
        try (Stream<Path> files = Files.walk(file(member, "v3"))) {
            largest = files.max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
        flip(largest, Files.size(largest) / 2);
        members.set(member, start(member));
        return largest;
    }

    private Path flipValueInWal(int member) throws IOException {
        Path segment = file(member, "wal/0000000000000001.log");
        flip(segment, Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("acknowledged"));
        return segment;
    }

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw")) {
            access.seek(offset);
            int sound = access.read();
            access.seek(offset);
            access.write(sound ^ 1);
        }
    }

    private String rangeAll(int member) throws IOException, InterruptedException {
        return servers.send("POST", places.get(member), "/v3/kv/range", "application/json", ALL_V3_KEYS)
                .body();
    }

    private String get(int member, String path) throws IOException, InterruptedException {
        return servers.get(places.get(member).clientUrl() + path).body();
    }

    private Path file(int member, String name) {
        return places.get(member).dataDir().resolve("member").resolve(name);
    }
}
