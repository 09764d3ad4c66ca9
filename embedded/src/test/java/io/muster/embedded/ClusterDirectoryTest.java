package io.muster.embedded;

import static io.muster.embedded.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.offline.QuorumRecovery;
import io.muster.offline.Readdress;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Starts from stored members: kept, removed, missing, recovered and readdressed ones.
@Tag("integration")
class ClusterDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void theNextStartOmitsARemovedMember() {
        MusterCluster.Builder builder = MusterCluster.builder().members(3).directory(directory);
        try (MusterCluster cluster = builder.start()) {
            MusterMember removed = cluster.members().get(1);
            Eventually.await("the removal", () -> {
                Requests.tryRemove(removed);
                return !removed.isRunning();
            });
        }
        try (MusterCluster cluster = builder.start()) {
            assertEquals(
                    List.of("m1", "m3"),
                    cluster.members().stream().map(MusterMember::name).toList());
            cluster.members().forEach(member -> Requests.put(member, "served"));
        }
    }

    @Test
    void aMajorityDoesNotStartWithoutTheOtherMembers(@TempDir Path elsewhere) throws IOException {
        MusterCluster.Builder builder = MusterCluster.builder().members(3).directory(directory);
        try (MusterCluster cluster = builder.start()) {
            Requests.put(cluster.leader(), "kept");
        }
        Files.move(directory.resolve("m3"), elsewhere.resolve("m3"));

        assertFails(MusterException.class, "also has the members [m3]", builder.members(2)::start);

        Files.move(elsewhere.resolve("m3"), directory.resolve("m3"));
        try (MusterCluster cluster = builder.members(3).start()) {
            assertEquals("kept", Requests.get(cluster.leader()));
        }
    }

    @Test
    void aRecoveredMemberDoesNotStartBesideItsFormerCluster(@TempDir Path alone) throws IOException {
        MusterCluster.Builder builder = MusterCluster.builder().members(3).directory(directory);
        try (MusterCluster cluster = builder.start()) {
            Requests.put(cluster.leader(), "kept");
            cluster.awaitReady();
        }
        recover(directory.resolve("m3"));

        assertFails(MusterException.class, "different clusters or histories", builder::start);

        Files.move(directory.resolve("m3"), alone.resolve("m1"));
        try (MusterCluster cluster = MusterCluster.builder().directory(alone).start()) {
            assertEquals("kept", Requests.get(cluster.leader()));
        }
    }

    @Test
    void aRecoveredMemberDoesNotRestart() throws IOException {
        try (MusterCluster cluster = MusterCluster.builder().members(2).start()) {
            MusterMember member = cluster.members().getFirst();
            member.stop();
            recover(member.dataDirectory());

            assertFails(MusterException.class, "not part of this cluster", member::restart);
            assertFalse(member.isRunning());
        }
    }

    @Test
    void aReaddressedMemberUsesItsNewPorts() throws IOException {
        MusterCluster.Builder builder = MusterCluster.builder().directory(directory);
        try (MusterCluster cluster = builder.start()) {
            Requests.put(cluster.leader(), "kept");
        }
        int port = Ports.free(3);
        var _ = Readdress.apply(directory.resolve("m1"), "m1=http://127.0.0.1:" + (port + 1));

        // The change is pending at the first start only.
        for (int i = 0; i < 2; i++) {
            try (MusterCluster cluster = builder.start()) {
                assertEquals(port, cluster.leader().clientUrl().getPort());
                assertEquals("kept", Requests.get(cluster.leader()));
            }
        }
    }

    private static void recover(Path dataDir) throws IOException {
        try (var recovery = new QuorumRecovery(dataDir, null)) {
            recovery.force(recovery.inspect(_ -> {}), Instant.now());
        }
    }

    @Test
    void aDirectoryKeepsDataAndPorts() {
        MusterCluster.Builder builder = MusterCluster.builder().members(2).directory(directory);
        List<URI> urls;
        try (MusterCluster cluster = builder.start();
                MusterCluster other = MusterCluster.builder().start()) {
            urls = cluster.clientUrls();
            Requests.put(cluster.leader(), "kept");
            Requests.put(other.leader(), "other");
            assertFails(MusterException.class, "in use by another cluster", builder::start);
        }
        assertFails(
                MusterException.class,
                "contains [m1, m2]",
                MusterCluster.builder().directory(directory)::start);
        try (MusterCluster cluster = builder.start()) {
            assertEquals(urls, cluster.clientUrls());
            assertEquals("kept", Requests.get(cluster.leader()));
        }
    }

    @Test
    void aMemberWithoutItsDataDoesNotRestart() throws IOException {
        try (MusterCluster cluster =
                MusterCluster.builder().directory(directory).start()) {
            MusterMember member = cluster.leader();
            member.stop();
            Files.move(member.dataDirectory(), directory.resolve("moved"));
            assertFails(MusterException.class, "has lost its data", member::restart);
        }
    }

    @Test
    void aTakenPeerPortSuggestsReaddress() throws IOException {
        try (MusterCluster cluster = MusterCluster.builder().start()) {
            MusterMember member = cluster.leader();
            member.stop();
            int peerPort = member.clientUrl().getPort() + 1;
            try (var _ = new ServerSocket(peerPort, 1, InetAddress.ofLiteral(PortLease.HOST))) {
                assertFails(MusterException.class, "only with directory(), close the cluster", member::restart);
            }
        }
    }
}
