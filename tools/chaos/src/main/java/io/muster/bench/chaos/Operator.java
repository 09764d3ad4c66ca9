package io.muster.bench.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The procedures of the manual, carried out with the distribution's `etcdctl`. Each throws
/// [IllegalStateException] when the cluster does not behave as the manual says.
record Operator(ChaosCluster cluster) {
    private static final String OTHER_HISTORY = "belongs to another history";
    private static final Pattern ADDED = Pattern.compile("added to cluster \\w+ as member (\\w+)");
    private static final int WRITES_AFTER_BACKUP = 50;

    /// A snapshot file, and the period in which the cluster had its state.
    record Backup(Path file, Inheritance state) {}

    /// Saves a snapshot, and waits until clients have made it out of date.
    Backup save(ChaosMember from, String name) {
        Path file = cluster.directory().resolve(name);
        long begun = System.nanoTime();
        from.awaitIndex(0);
        etcdctl(3, "--dial-timeout=60s", "--endpoints", from.client().base(), "snapshot", "save", file.toString());
        Backup backup = new Backup(file, new Inheritance(begun, System.nanoTime()));
        from.awaitIndex(from.awaitIndex(0) + WRITES_AFTER_BACKUP);
        return backup;
    }

    /// Replaces the data directory of a stopped member.
    void restore(ChaosMember member, Backup backup) {
        member.disks().erase();
        etcdctl(
                3,
                member.disks(),
                "snapshot",
                "restore",
                backup.file().toString(),
                "--name",
                member.name(),
                "--initial-advertise-peer-urls",
                peerUrl(member),
                "--initial-cluster",
                cluster.initialCluster(cluster.members()));
    }

    /// Waits until a member stops because most voters belong to another history.
    void awaitOtherHistory(ChaosMember odd) {
        expectOtherHistory();
        awaitRefusal(odd, OTHER_HISTORY);
    }

    /// Waits until a member that was just started beside another history fails a quorum read.
    void awaitNoQuorum(ChaosMember odd) {
        expectOtherHistory();
        Eventually.await(odd.name() + " to fail a quorum read", ChaosCluster.RECOVERY_LIMIT, () -> {
            odd.running().requireAlive();
            requireNoQuorumRead(odd);
            return true;
        });
    }

    private void expectOtherHistory() {
        cluster.members().forEach(member -> cluster.expectedFailures()
                .mayBeSaid(member.number(), "they do not replicate to each other"));
    }

    /// Waits until a member that was just started stops for this reason. It must answer no quorum read until then.
    void awaitRefusal(ChaosMember member, String reason) {
        cluster.expectedFailures().end(member.number(), reason);
        Eventually.await(member.name() + " to stop with \"" + reason + "\"", ChaosCluster.RECOVERY_LIMIT, () -> {
            if (!member.runs()) {
                return true;
            }
            requireNoQuorumRead(member);
            return false;
        });
        int exitCode = member.running().endedByItself().orElse(0);
        if (exitCode != 1 || !member.outputSinceStart().contains(reason)) {
            throw new IllegalStateException(member.name() + " ended with exit code " + exitCode + ", but must end with"
                    + " 1 and \"" + reason + "\"; see " + member.log());
        }
    }

    private static void requireNoQuorumRead(ChaosMember member) throws IOException {
        V2Client.Reply read = member.client().get("/v2/keys" + SharedKeys.key(0) + "?quorum=true");
        if (read.ok() || read.status() == 404) {
            throw new Eventually.Hopeless(member.name() + " must not serve, but answered a quorum read: " + read);
        }
    }

    /// Removes a stopped member, and adds it again with an empty data directory.
    void replace(ChaosMember member) {
        ChaosMember via = cluster.running().getFirst();
        String id = Eventually.await(
                "the ID of " + member.name(), ChaosCluster.RECOVERY_LIMIT, () -> idAt(via, member), Operator::exists);
        Eventually.await("the removal of " + member.name(), ChaosCluster.RECOVERY_LIMIT, () -> {
            if (exists(idAt(via, member))) {
                etcdctl(2, "--no-sync", "--endpoints", via.client().base(), "member", "remove", id);
            }
            return !exists(idAt(via, member));
        });
        add(member);
    }

    /// Adds a stopped member to the running ones, with an empty data directory, and waits until it is healthy.
    void add(ChaosMember member) {
        List<ChaosMember> members = new ArrayList<>(cluster.running());
        ChaosMember via = members.getFirst();
        String id = Eventually.await(
                member.name() + " to be added",
                ChaosCluster.RECOVERY_LIMIT,
                () -> {
                    if (!exists(idAt(via, member))) {
                        String url = via.client().base();
                        etcdctl(2, "--no-sync", "--endpoints", url, "member", "add", member.name(), peerUrl(member));
                    }
                    return idAt(via, member);
                },
                Operator::exists);
        cluster.network().know(Map.of(Long.parseUnsignedLong(id, 16), member.number()));
        // The new member may ask any of them for the member list.
        members.forEach(other -> other.awaitIndex(0));
        members.add(member);
        member.join(cluster.initialCluster(members));
        member.awaitHealthy(ChaosCluster.RECOVERY_LIMIT);
    }

    /// Starts stopped members with empty data directories and `--join`, and waits until they have caught up.
    void join(List<ChaosMember> members, String target) {
        members.forEach(member -> member.rejoin(target));
        for (ChaosMember member : members) {
            String id = Eventually.await(
                    member.name() + " to be added",
                    ChaosCluster.RECOVERY_LIMIT.multipliedBy(2),
                    () -> {
                        member.running().requireAlive();
                        return ADDED.matcher(member.outputSinceStart())
                                .results()
                                .map(added -> added.group(1))
                                .findFirst()
                                .orElse("");
                    },
                    Operator::exists);
            cluster.network().know(Map.of(Long.parseUnsignedLong(id, 16), member.number()));
        }
        for (ChaosMember member : members) {
            member.awaitHealthy(ChaosCluster.RECOVERY_LIMIT);
            member.awaitPublished();
        }
    }

    /// Makes a stopped member a cluster of its own.
    void recover(ChaosMember survivor) {
        // Without network namespaces, a relay accepts connections at the peer URLs of lost members.
        String lost = cluster.others(survivor).stream().map(this::peerUrl).collect(Collectors.joining(","));
        Path dataDir = survivor.disks().dataDir();
        etcdctl(2, survivor.disks(), "recover", "--assume-lost", lost, "--yes");
        try (DirectoryStream<Path> backups = Files.newDirectoryStream(dataDir, "backup-*")) {
            backups.forEach(Directories::delete);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // Empty when the cluster has no member at that peer URL. A failed command may have had its effect.
    private String idAt(ChaosMember via, ChaosMember member) throws IOException {
        via.awaitIndex(0);
        for (JsonNode listed : via.client().get("/v2/members").json().required("members")) {
            if (listed.path("peerURLs").path(0).asText().equals(peerUrl(member))) {
                return listed.path("id").asText();
            }
        }
        return "";
    }

    private static boolean exists(String id) {
        return !id.isEmpty();
    }

    private String peerUrl(ChaosMember member) {
        return cluster.network().advertisedPeerUrl(member.number());
    }

    private static void etcdctl(int api, MemberDisks disks, String... arguments) {
        etcdctl(api, Stream.concat(Stream.of(arguments), disks.flags().stream()).toArray(String[]::new));
    }

    private static void etcdctl(int api, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env", "ETCDCTL_API=" + api, Image.current().program("etcdctl").toString()));
        command.addAll(List.of(arguments));
        SystemCommand.run(command);
    }
}
