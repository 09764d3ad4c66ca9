package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/// Damages one member, and checks that it heals by itself and keeps its ID.
final class HealingCheck {
    private static final String REPAIRED = "repair is complete";
    private static final Duration PLANTED_LIMIT = Duration.ofSeconds(3);

    private final ChaosCluster cluster;
    private final ChaosMember member;
    private final String id;
    private final int outputBefore;

    /// @param member a running one
    HealingCheck(ChaosCluster cluster, ChaosMember member) {
        this.cluster = cluster;
        this.member = member;
        this.id = member.id();
        this.outputBefore = member.output().length();
        cluster.expectedFailures().mayBeSaid(member.number(), "is damaged");
        cluster.expectedFailures().mayBeSaid(member.number(), "repair");
        member.mayRepair(true);
    }

    /// Waits until the member has a file of this kind.
    void awaitFile(FileKind kind) {
        Eventually.await(
                "a file of the kind " + kind + " on " + member.name(),
                ChaosCluster.RECOVERY_LIMIT,
                () -> !kind.files(member.disks()).isEmpty());
    }

    /// Damages a file, or another one if the member deletes the first meanwhile.
    Damage inflict(FileKind kind, Damage.Harm harm, int pick) {
        Random random = new Random(pick);
        return Eventually.await(
                "damage to a file of the kind " + kind + " on " + member.name(),
                ChaosCluster.RECOVERY_LIMIT,
                () -> {
                    List<Path> files = kind.files(member.disks());
                    // The newest files matter most.
                    Path file = target(
                            random.nextInt(3) > 0 && kind.isCheckedInBackground()
                                    ? files.getLast()
                                    : files.get(random.nextInt(files.size())));
                    member.damagedFiles().add(file);
                    cluster.expectedFailures().mayBeSaid(member.number(), file.toString());
                    return Damage.inflict(file, harm, kind.position(file, random.nextInt()));
                },
                _ -> true);
    }

    /// Waits until the damaged file is gone, rewritten or superseded, and the member serves with its data.
    void awaitHealing(FileKind kind, Damage damage) {
        cluster.note(damage.toString());
        Path mark = member.disks().dataDir().resolve("member/damaged");
        Duration limit = cluster.plants(PlantedBug.UNNOTICED_DAMAGE) ? PLANTED_LIMIT : ChaosCluster.RECOVERY_LIMIT;
        try {
            awaitReplacement(kind, damage, limit);
            Eventually.await("the end of the repair", ChaosCluster.RECOVERY_LIMIT, () -> {
                member.running().requireAlive();
                return !Files.exists(mark) && !isRepairing() && member.client().healthy();
            });
        } catch (IllegalStateException e) {
            cluster.violations().add("damage does not heal: " + damage + ": " + e.getMessage());
            return;
        }
        member.awaitIndex(0);
        member.mayRepair(false);
        cluster.note(output().contains(REPAIRED) ? "repaired from the peers" : "no repair was needed");
        if (!member.id().equals(id)) {
            cluster.violations().add("a repair changed the ID of " + member.name() + " after " + damage);
        }
    }

    private void awaitReplacement(FileKind kind, Damage damage, Duration limit) {
        try {
            Eventually.await("the damaged file to be replaced", limit, () -> {
                member.running().requireAlive();
                return !damage.persists() || kind.isSuperseded(damage.file(), member.disks());
            });
        } catch (IllegalStateException e) {
            if (kind != FileKind.BLOB || !member.runs() || !wasUnused(damage)) {
                throw e;
            }
        }
    }

    // RocksDB keeps a blob file that it no longer uses if the footer is unreadable. The next start deletes it.
    private boolean wasUnused(Damage damage) {
        member.running().stop();
        member.start();
        member.awaitIndex(0);
        return !damage.persists() && !output().contains("is damaged");
    }

    private boolean isRepairing() {
        String output = output();
        return output.lastIndexOf("fetching a fresh copy") > output.lastIndexOf(REPAIRED);
    }

    private String output() {
        return member.output().substring(outputBefore);
    }

    // The member never reads the copy, like a file that its checks omit.
    private Path target(Path file) throws IOException {
        return cluster.plants(PlantedBug.UNNOTICED_DAMAGE)
                ? Files.copy(file, member.log().resolveSibling("unchecked"), StandardCopyOption.REPLACE_EXISTING)
                : file;
    }
}
