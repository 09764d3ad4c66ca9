package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.server.Servers.Place;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nothing ever listens at the third member's peer URL.
@Tag("integration")
class ClosedPeerPortTest {
    @Test
    void theMemberTakesPartAndACopyWithItsFlagsDoesNot(@TempDir Path root) throws Exception {
        try (Servers servers = new Servers(root)) {
            Place first = servers.place("first");
            Place second = servers.place("second");
            Place third = servers.place("third");
            String cluster = "--initial-cluster=" + String.join(",", first.listed(), second.listed(), third.listed());
            String listen = "--listen-peer-urls=http://127.0.0.1:" + Ports.free();
            KeyspaceServer one = servers.start(first, cluster);
            KeyspaceServer two = servers.start(second, cluster);
            KeyspaceServer three = servers.start(third, cluster, listen);
            long id = three.self().id();
            Eventually.await("a write", () -> servers.put(third, "/a", "1") < 300);
            Servers.awaitCounted(one, two, three);
            String finding = "member third is unreachable at " + third.peerUrl() + " from member first, member second";
            for (Place asked : List.of(first, third)) {
                Eventually.await("the diagnosis", () -> {
                    String body =
                            servers.get(asked.clientUrl() + Diagnosis.PATH).body();
                    return body.contains(finding) && !body.contains("unchecked");
                });
            }

            three.close();
            Eventually.await("its stop", () -> one.view().caller(id).address().isEmpty());
            copy(third.dataDir(), root.resolve("copy"));
            KeyspaceServer copy = servers.start(third.withData(root.resolve("copy")), cluster, listen);
            Eventually.await(
                    "the copy's call", () -> !one.view().caller(id).address().isEmpty());
            assertFalse(one.view().isConnected(id));
            copy.close();

            var _ = servers.start(third, cluster, listen);
            two.close();
            Eventually.await("a quorum with it", () -> servers.put(first, "/a", "2") < 300);
        }
    }

    /// Such data has no record of where it ran. The member starts late, so it has neither a vote nor a snapshot.
    @Test
    void aCopyOfAnEarlierReleasesDataDoesNotTakePart(@TempDir Path root) throws Exception {
        try (Servers servers = new Servers(root)) {
            Place first = servers.place("first");
            Place second = servers.place("second");
            Place third = servers.place("third");
            String cluster = "--initial-cluster=" + String.join(",", first.listed(), second.listed(), third.listed());
            String listen = "--listen-peer-urls=http://127.0.0.1:" + Ports.free();
            KeyspaceServer one = servers.start(first, cluster);
            var _ = servers.start(second, cluster);
            Eventually.await("a leader", () -> servers.put(first, "/a", "1") < 300);
            KeyspaceServer three = servers.start(third, cluster, listen);
            long id = three.self().id();
            Eventually.await("a write", () -> servers.put(third, "/a", "2") < 300);
            Eventually.await("its log", () -> !Files.exists(third.dataDir().resolve("member/lacking")));
            three.close();
            Eventually.await("its stop", () -> one.view().caller(id).address().isEmpty());
            Files.delete(third.dataDir().resolve("member/residence"));

            copy(third.dataDir(), root.resolve("copy"));
            var _ = servers.start(third.withData(root.resolve("copy")), cluster, listen);

            Eventually.await(
                    "the copy's call", () -> !one.view().caller(id).address().isEmpty());
            assertFalse(one.view().isConnected(id));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }
}
