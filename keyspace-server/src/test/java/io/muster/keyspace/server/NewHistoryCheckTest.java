package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.server.log.Directories;
import io.muster.keyspace.server.offline.Backup;
import io.muster.keyspace.server.offline.NewCluster;
import io.muster.keyspace.server.process.StartFailure;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class NewHistoryCheckTest {
    private static final String FORCE = "--force-new-cluster";

    @Test
    void forcedStartIsRefusedWhileTheClusterHasAQuorum(@TempDir Path root) throws Exception {
        try (Servers servers = new Servers(root)) {
            Place one = servers.place("one");
            Place two = servers.place("two");
            Place three = servers.place("three");
            String initial = "--initial-cluster=" + String.join(",", one.listed(), two.listed(), three.listed());
            KeyspaceServer first = servers.start(one, initial);
            KeyspaceServer second = servers.start(two, initial);
            awaitWrite(servers, one);
            Eventually.polling("a published member", Duration.ofMillis(20)).until(() -> servers.members(two).stream()
                    .anyMatch(member -> !member.name().isEmpty()));
            first.close();

            StartFailure refusal = assertThrows(StartFailure.class, () -> servers.start(one, initial, FORCE));

            String message = String.valueOf(refusal.getMessage());
            assertTrue(message.contains(two.peerUrl()) && message.contains("remove " + FORCE), message);
            first = servers.start(one, initial);
            awaitWrite(servers, one);
            assertEquals(3, servers.members(one).size());

            // A member that has lost its disk is no reason to refuse.
            first.close();
            second.close();
            Directories.delete(two.dataDir());
            servers.start(two, initial);
            servers.start(one, initial, FORCE);
            awaitWrite(servers, one);
            assertEquals(1, servers.members(one).size());
        }
    }

    @Test
    void restoredMemberIsRefusedByAClusterAtTheFirstVersion(@TempDir Path root) throws Exception {
        try (Servers servers = new Servers(root)) {
            Place one = servers.place("one");
            Place two = servers.place("two");
            String listed = one.listed() + "," + two.listed();
            String[] flags = {"--initial-cluster=" + listed, "--initial-cluster-token=t", "--max-cluster-version=1"};
            KeyspaceServer first = servers.start(one, flags);
            servers.start(two, flags);
            Eventually.polling("both members to publish", Duration.ofMillis(20))
                    .until(() -> servers.members(two).stream()
                            .noneMatch(member -> member.name().isEmpty()));
            first.close();
            Place restored = one.withData(root.resolve("restored"));
            NewCluster.of("one", listed, "t", List.of(one.peerUrl()))
                    .begin(
                            restored.dataDir(),
                            null,
                            Backup.of(one.dataDir(), null, root).image());

            StartFailure refusal = assertThrows(StartFailure.class, () -> servers.start(restored, flags));

            String message = String.valueOf(refusal.getMessage());
            assertTrue(message.contains("another history") && message.contains(two.peerUrl()), message);
        }
    }

    private static void awaitWrite(Servers servers, Place place) {
        Eventually.polling("a write", Duration.ofMillis(20)).until(() -> servers.put(place, "/a", "1") < 300);
    }
}
