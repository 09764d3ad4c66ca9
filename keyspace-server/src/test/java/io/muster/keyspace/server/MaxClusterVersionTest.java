package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.host.process.StartFailure;
import io.muster.storage.DataDir;
import io.muster.testing.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaxClusterVersionTest {
    private static final String HOLD = "--max-cluster-version=1";
    private static final String REMEDY =
            "the cluster version is 5 and cannot be lowered, but --max-cluster-version is 1; remove that setting";

    @TempDir
    private Path root;

    @Test
    void quorumOfANewClusterServesV3BeforeItsLastMemberStarts() throws Exception {
        try (Servers servers = new Servers(root)) {
            List<Servers.Place> places = List.of(servers.place("a"), servers.place("b"), servers.place("late"));
            String cluster = "--initial-cluster="
                    + places.stream().map(Servers.Place::listed).collect(Collectors.joining(","));
            servers.start(places.get(0), cluster);
            servers.start(places.get(1), cluster);

            Eventually.await(
                    "a v3 write", () -> v3(servers, places.get(1), "put").statusCode() == 200);
            servers.start(places.get(2), cluster);

            Eventually.await(
                    "the key on the late member",
                    () -> v3(servers, places.get(2), "range").body().contains("\"count\":\"1\""));
        }
    }

    @Test
    void heldClusterRefusesV3WithTheRemedy() throws Exception {
        try (Servers servers = new Servers(root)) {
            Servers.Place place = servers.place("held");
            servers.start(place, HOLD);

            Eventually.await(
                    "the refusal", () -> v3(servers, place, "put").body().contains("without --max-cluster-version"));
        }
    }

    @Test
    void heldMemberKeepsTheOldFormatAndRaisedClusterRefusesTheFlag() throws Exception {
        try (Servers servers = new Servers(root)) {
            Servers.Place first = servers.place("first");
            Path identity = first.dataDir().resolve("member/identity");
            try (Servers held = new Servers(root)) {
                held.start(first, HOLD);
                Eventually.await("a write", () -> held.put(first, "/a", "1") < 300);
                String metrics = held.get(first.clientUrl() + "/metrics").body();
                assertTrue(metrics.contains("\nmuster_cluster_version 1"), metrics);
                assertTrue(metrics.contains("\nmuster_cluster_version_supported 1"), metrics);
            }
            assertTrue(Files.readString(identity).startsWith("format=2\ncluster-id="));

            try (Servers raised = new Servers(root)) {
                raised.start(first);
                Eventually.await(
                        "the raise", () -> Files.readString(identity).startsWith("format=3\ncluster-version=5\n"));
                Servers.Place second = servers.place("second");
                raised.add(first, second.peerUrl());

                StartFailure join = assertThrows(
                        StartFailure.class,
                        () -> servers.start(
                                second,
                                HOLD,
                                "--initial-cluster-state=existing",
                                "--initial-cluster=" + first.listed() + "," + second.listed()));
                assertEquals("incompatible with current running cluster: " + REMEDY, join.getMessage());
                assertFalse(DataDir.isOurs(second.dataDir()));
            }

            StartFailure start = assertThrows(StartFailure.class, () -> servers.start(first, HOLD));
            assertEquals("cannot use data directory " + first.dataDir() + ": " + REMEDY, start.getMessage());

            Files.delete(identity.resolveSibling("identity.copy"));
            Files.writeString(identity, Files.readString(identity).replace("cluster-version=5", "cluster-version=99"));
            String newer = String.valueOf(
                    assertThrows(StartFailure.class, () -> servers.start(first)).getMessage());
            assertTrue(newer.contains("cluster version 99 needs a newer release of Muster"), newer);
        }
    }

    private static HttpResponse<String> v3(Servers servers, Servers.Place to, String method) throws Exception {
        return servers.send("POST", to, "/v3/kv/" + method, "application/json", "{\"key\":\"YQ==\"}");
    }
}
