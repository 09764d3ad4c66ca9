package io.muster.keyspace.server;

import static io.muster.keyspace.server.raft.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Data directories that older builds left, each as it was.
class StoredByOlderBuildsTest {
    private static final String PEER_URL = "http://127.0.0.1:23992";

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

    private static String answer(Servers servers, Servers.Place place, String key) {
        try {
            return servers.get(place.clientUrl() + "/v2/keys" + key).body();
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
