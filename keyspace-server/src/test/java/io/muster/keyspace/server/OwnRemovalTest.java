package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.Servers.Place;
import io.muster.storage.RemovalMark;
import io.muster.testing.Eventually;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A removed member remembers that, and serves nothing.
@Tag("integration")
class OwnRemovalTest {
    private Servers servers;
    private Place first;
    private Place third;
    private String cluster;
    private KeyspaceServer one;
    private KeyspaceServer two;
    private KeyspaceServer three;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        servers = new Servers(root);
        first = servers.place("first");
        Place second = servers.place("second");
        third = servers.place("third");
        cluster = "--initial-cluster=" + String.join(",", first.listed(), second.listed(), third.listed());
        one = servers.start(first, cluster);
        two = servers.start(second, cluster);
        three = servers.start(third, cluster);
        Eventually.await("a write", () -> servers.put(third, "/a", "old") < 300);
        Servers.awaitCounted(one, two, three);
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void itIsRefusedWithoutItsPeersUntilItIsForced() throws Exception {
        removeThird();
        assertStopsForGood(three);
        one.close();
        two.close();
        assertEquals(0, one.exitStatus());

        StartFailure refusal = assertThrows(StartFailure.class, () -> servers.start(third, cluster));
        assertEquals(75, refusal.exitCode());
        assertTrue(String.valueOf(refusal.getMessage()).contains("node-agent join"), refusal::getMessage);

        KeyspaceServer forced = servers.start(third, cluster, "--force-new-cluster");
        Eventually.await("a forced write", () -> servers.put(third, "/b", "1") < 300);
        forced.close();
        servers.start(third, cluster);
        assertTrue(servers.get(third.clientUrl() + "/v2/keys/a").body().contains("old"));
    }

    @Test
    void aCloneOfARunningMemberDoesNotStart() throws Exception {
        three.close();
        Place clone = servers.place("clone");
        try (Stream<Path> files = Files.walk(third.dataDir())) {
            for (Path file : files.toList()) {
                Files.copy(file, clone.dataDir().resolve(third.dataDir().relativize(file)));
            }
        }
        servers.start(third, cluster);

        StartFailure refusal = assertThrows(StartFailure.class, () -> servers.start(clone, cluster));

        assertEquals(75, refusal.exitCode());
        assertTrue(String.valueOf(refusal.getMessage()).contains("runs at " + third.peerUrl()), refusal::getMessage);
    }

    @Test
    void oneThatWasDownOpensNoClientPort() throws Exception {
        three.close();
        removeThird();

        KeyspaceServer returned = servers.start(third, cluster);
        assertThrows(ConnectException.class, () -> servers.get(third.clientUrl() + "/v2/keys/a"));
        assertStopsForGood(returned);
    }

    @Test
    void oneThatWasAddedAgainSetsItsDataAside() throws Exception {
        removeThird();
        assertStopsForGood(three);
        String existing = "--initial-cluster-state=existing";
        assertEquals(
                75,
                assertThrows(StartFailure.class, () -> servers.start(third, cluster, existing))
                        .exitCode());
        long id = servers.add(first, third.peerUrl());
        Eventually.await("the new entry", () -> two.view().members().size() == 3);

        assertEquals(id, servers.start(third, cluster, existing).self().id());

        Eventually.await(
                "the key",
                () -> servers.get(third.clientUrl() + "/v2/keys/a").body().contains("old"));
        assertTrue(Files.exists(third.dataDir().resolve("removed/member/identity")));
    }

    @Test
    void aMemberWithoutPeersStillServesLocalReads() throws Exception {
        Eventually.await("a later write", () -> servers.put(third, "/b", "1") < 300);
        three.close();
        one.close();
        two.close();

        servers.start(third, cluster);
        assertTrue(servers.get(third.clientUrl() + "/v2/keys/a").body().contains("old"));
    }

    private void removeThird() {
        String path = "/v2/members/" + three.self().hexId();
        Eventually.await(
                "the removal", () -> servers.send("DELETE", first, path, "", "").statusCode() < 500);
    }

    private void assertStopsForGood(KeyspaceServer server) {
        assertTimeoutPreemptively(Duration.ofSeconds(30), server::awaitStop);
        assertEquals(75, server.exitStatus());
        assertTrue(RemovalMark.isSet(third.dataDir()));
    }
}
