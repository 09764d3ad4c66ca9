package io.muster.discovery;

import static io.muster.discovery.LocalNodes.founded;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.store.RestoredIndex;
import io.muster.keyspace.store.Store;
import io.muster.member.token.TokenHold;
import io.muster.offline.Backup;
import io.muster.offline.NewCluster;
import io.muster.storage.DataDir;
import io.muster.storage.History;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Scratch;
import io.muster.testing.Eventually;
import io.muster.testing.OldData;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Starts of the embedded store on restored data, and on data that does not match the flags.
@Tag("integration")
class RestoredStoreTest {
    private static final String OLD_TOKEN = "/" + OldData.DISCOVERY_TOKEN;

    private final List<LocalService> running = new ArrayList<>();
    private final String servers = Stream.of("d1", "d2", "d3")
            .map(name -> name + "=http://127.0.0.1:" + Ports.free())
            .collect(Collectors.joining(","));

    @TempDir
    private Path root;

    @AfterEach
    void stopAll() {
        running.forEach(LocalService::close);
        running.clear();
    }

    @ParameterizedTest
    @CsvSource({
        OldData.TOKEN_OF_4DCD54F2 + ",ce133a1f71934356d3760a2ac69db4a0",
        OldData.DISCOVERY_OF_2F971807 + "," + OldData.DISCOVERY_TOKEN
    })
    void backupOfAnEarlierReleaseKeepsItsTokensAndItsIdentity(String archive, String token) throws Exception {
        OldData.unpack(archive, root);
        backUp("service", "copy");

        HttpResponse<String> original = alone("service").get("/" + token);
        HttpResponse<String> restored = alone("copy").get("/" + token);

        assertEquals(200, restored.statusCode());
        assertEquals(original.body(), restored.body());
        // So the earlier release can open the restored store too.
        assertEquals(DataDir.inspect(root.resolve("service")), DataDir.inspect(root.resolve("copy")));
    }

    @Test
    void emptyQuorumDoesNotServeBesideASingleServersData() throws Exception {
        OldData.unpack(OldData.DISCOVERY_OF_2F971807, root);
        LocalService second = replica("d2", "d2");
        LocalService third = replica("d3", "d3");
        Eventually.await("their first commit", () -> DataDir.inspectHistory(root.resolve("d2"))
                .filter(History::hasId)
                .isPresent());

        assertRefused("etcdctl backup --data-dir " + root.resolve("service"), () -> replica("d1", "service"));

        assertNotEquals(200, second.get("/health").statusCode());
        assertNotEquals(200, third.get("/new").statusCode());
        assertEquals(500, third.get(OLD_TOKEN).statusCode());
        assertEquals(200, alone("service").get(OLD_TOKEN).statusCode());
    }

    @Test
    void restoredReplicasServeWithAQuorumAndRefillAnEmptyServer() throws Exception {
        OldData.unpack(OldData.DISCOVERY_OF_2F971807, root);
        backUp("service", "d1");
        backUp("service", "d2");

        awaitOldToken(replica("d1", "d1"), replica("d2", "d2"));
        awaitOldToken(replica("d3", "d3"));

        stopAll();
        assertRefused("start it with their --initial-cluster", () -> alone("d3"));
        backUp("d3", "single");
        awaitOldToken(alone("single"));
        stopAll();
        awaitOldToken(alone("single"));
    }

    @Test
    void restoredDataWithoutAStoreIsRefusedAtEveryStart() throws Exception {
        NewCluster.of("a", "a=" + NewCluster.DEFAULT_PEER_URL, "other", List.of(NewCluster.DEFAULT_PEER_URL))
                .begin(root.resolve("d1"), null, new Store(1).image());

        assertRefused("holds no discovery store", () -> alone("d1"));
        assertRefused("holds no discovery store", () -> replica("d1", "d1"));
    }

    @Test
    void incompleteTokenWaitsForItsClusterAfterARestore() throws Exception {
        LocalService original = alone("service");
        String token = original.newToken(1).substring(original.url().length());
        backUp("service", "copy");
        String registration = token + "/a1?prevExist=false";
        String form = "value=m1%3Dhttp://127.0.0.1:1";
        assertEquals(201, original.send("PUT", registration, form).statusCode());

        HttpResponse<String> refused = alone("copy").send("PUT", registration, form);

        assertTrue(TokenHold.parse(refused.body()).isPresent(), refused.body());
    }

    @Test
    void restoredClusterWithV3DataIsRefusedAndKept() throws Exception {
        OldData.unpack(OldData.OF_2F971807, root);
        Optional<MemberIdentity> before = DataDir.inspect(root.resolve("from-snapshot"));

        assertRefused("has the v3 data of a cluster", () -> alone("from-snapshot"));

        assertEquals(before, DataDir.inspect(root.resolve("from-snapshot")));
    }

    @Test
    void killedRestoreYieldsNoEmptyStore() throws Exception {
        var _ = Scratch.in(root.resolve("service"));

        assertRefused("Repeat the restore", () -> alone("service"));

        assertFalse(DataDir.isOurs(root.resolve("service")));
    }

    @Test
    void interruptedReplacementYieldsNoEmptyStore() throws Exception {
        OldData.unpack(OldData.DISCOVERY_OF_2F971807, root);
        Path setAside = Files.createDirectory(root.resolve("service/backup-20270101T000000.000Z"));
        Files.move(root.resolve("service/member"), setAside.resolve("member"));

        assertRefused("etcdctl snapshot restore " + setAside, () -> alone("service"));

        assertFalse(DataDir.isOurs(root.resolve("service")));
    }

    @ParameterizedTest
    @EnumSource(names = {"URL", "V3"})
    void runningClusterPublishesAgainAtAStoreFromBeforeItsBootstrap(TokenKind kind) throws Exception {
        LocalNodes nodes = new LocalNodes(root);
        try {
            LocalService service = alone("service");
            String address = "127.0.0.1:" + service.server().port();
            TokenKind.Issued token = kind.issue(service, nodes, 1);
            backUp("service", "copy");
            KeyspaceServer member = founded(nodes.run(nodes.place("first"), token.flags()));
            awaitPublication(token, member);
            running.remove(service);
            service.server().close();

            // The token's readers keep using the first client.
            running.add(new LocalService(
                    DiscoveryServer.start(DiscoveryConfig.parse(
                            List.of("--addr", address, "--data-dir=" + root.resolve("copy")), Map.of())),
                    service.http()));

            awaitPublication(token, member);
            assertTrue(token.listing().call().contains("first="));
        } finally {
            nodes.close();
        }
    }

    private static void awaitPublication(TokenKind.Issued token, KeyspaceServer member) {
        Eventually.await("the cluster's addresses", Duration.ofMinutes(2), () -> token.published()
                .filter(found -> found.clusterId() == member.clusterId())
                .isPresent());
    }

    private static void awaitOldToken(LocalService... services) {
        for (LocalService service : services) {
            Eventually.await("the token", () -> service.get(OLD_TOKEN).body().contains("n1=http://10.0.0.1:2380"));
        }
    }

    private static void assertRefused(String text, Executable start) {
        String message = String.valueOf(assertThrows(StartFailure.class, start).getMessage());
        assertTrue(message.contains(text), message);
    }

    // As `etcdctl backup` does.
    private void backUp(String from, String to) throws IOException {
        Backup backup = Backup.of(root.resolve(from), null, root);
        NewCluster.alone(backup).begin(root.resolve(to), null, RestoredIndex.bump(backup.image()));
    }

    private LocalService alone(String directory) throws Exception {
        running.add(LocalService.start("--data-dir=" + root.resolve(directory)));
        return running.getLast();
    }

    private LocalService replica(String name, String directory) throws Exception {
        running.add(LocalService.start(
                "--data-dir=" + root.resolve(directory), "--name=" + name, "--initial-cluster=" + servers));
        return running.getLast();
    }
}
