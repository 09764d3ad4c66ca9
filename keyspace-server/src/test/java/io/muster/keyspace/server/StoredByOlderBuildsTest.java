package io.muster.keyspace.server;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.wire.SnapshotFile;
import io.muster.offline.BoltSnapshot;
import io.muster.offline.NewCluster;
import io.muster.storage.DataDir;
import io.muster.testing.Eventually;
import io.muster.testing.OldData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Data directories that older builds left, each as it was.
class StoredByOlderBuildsTest {
    private static final String PEER_URL = "http://127.0.0.1:23992";
    private static final String ALL_V3_KEYS = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";

    @TempDir
    private Path root;

    @Test
    void aClockThatWasAheadHoldsUpNothingAnyMore() throws Exception {
        try (Servers servers = new Servers(root)) {
            Servers.Place place = servers.place("old");
            OldData.unpack(OldData.CLOCK_AHEAD, place.dataDir());
            servers.start(place, "--initial-cluster=old=" + PEER_URL, "--initial-advertise-peer-urls=" + PEER_URL);

            eventually("the lock to go", () -> answer(servers, place, "/lock").contains("Key not found"));
            assertTrue(answer(servers, place, "/a").contains("\"value\":\"1\""));
            String later = answer(servers, place, "/later");
            assertTrue(later.matches("(?s).*\"ttl\":(3000|29\\d\\d),.*"), later);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {OldData.OF_D5BD19F, OldData.OF_94C3118F, OldData.OF_4BB08AA4})
    void dataBackupAndSnapshotOpenWholeAndSurviveTheRaise(String release) throws Exception {
        OldData.unpack(release, root);
        String listing = Files.readString(root.resolve("listing.json"));
        restore(root.resolve("keys.db"), root.resolve("restored"));

        for (String name : List.of("data", "backup", "restored")) {
            for (int start = 0; start < 2; start++) {
                try (Servers servers = new Servers(root)) {
                    Servers.Place place = servers.place(name);
                    servers.start(place);

                    Eventually.await(
                            "the raise in " + name,
                            () -> DataDir.inspect(place.dataDir()).orElseThrow().clusterVersion()
                                    == ClusterRecord.LATEST_VERSION);
                    Eventually.await(
                            "all keys in " + name,
                            () -> listing.equals(answer(servers, place, "/app?recursive=true&sorted=true")));
                    // Since 4bb08aa4, a backup continues at a higher index without the events.
                    boolean cleared = release.equals(OldData.OF_4BB08AA4) && name.equals("backup");
                    assertTrue(
                            answer(servers, place, "/app/gone?wait=true&waitIndex=30")
                                    .contains(cleared ? "\"errorCode\":401" : "\"delete\""),
                            name);
                    assertEquals(
                            200,
                            servers.get(place.clientUrl() + "/v2/auth/users/alice")
                                    .statusCode(),
                            name);
                    if (release.equals(OldData.OF_4BB08AA4)) {
                        String all = servers.send("POST", place, "/v3/kv/range", "application/json", ALL_V3_KEYS)
                                .body();
                        assertTrue(all.contains(Files.readString(root.resolve("listing-v3.json"))), name + ": " + all);
                    }
                }
            }
        }
    }

    private void restore(Path file, Path dataDir) throws IOException {
        NewCluster cluster = NewCluster.of("restored", "restored=" + PEER_URL, "token", List.of(PEER_URL));
        byte[] bytes = Files.readAllBytes(file);
        if (!BoltSnapshot.isBolt(bytes)) {
            cluster.begin(dataDir, null, SnapshotFile.read(bytes).image());
            return;
        }
        try (BoltSnapshot bolt = BoltSnapshot.open(file, (_, _, _) -> {})) {
            bolt.readV3(
                    root,
                    v3 -> cluster.begin(
                            dataDir, null, SnapshotFile.read(bolt.v2()).image(), v3));
        }
    }

    private static String answer(Servers servers, Servers.Place place, String key) {
        try {
            return servers.get(place.clientUrl() + "/v2/keys" + key).body();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
