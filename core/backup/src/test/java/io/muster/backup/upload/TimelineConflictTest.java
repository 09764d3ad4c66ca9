package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.BackupObject.Full;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.AncestryRecords;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineDrop;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.ObjectStore;
import io.muster.member.CommittedLog;
import io.muster.member.backup.BackupKey;
import io.muster.storage.DataDirCopy;
import io.muster.storage.MemberDir;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A single member with an image of its disk, which lacks the last ten writes.
@Tag("integration")
class TimelineConflictTest {
    private static final RestorePoint NEWEST = new RestorePoint.Newest();

    @TempDir
    private Path root;

    private BackedUpCluster cluster;
    private TimelineId first;
    private long imageIndex;
    private String earlierProofs;

    @BeforeEach
    void takeImage() throws IOException {
        cluster = new BackedUpCluster(root, 1);
        cluster.retention = Duration.ofDays(1);
        cluster.write(1);
        cluster.startBackup(1);
        first = cluster.awaitBackup().id();
        cluster.write(1);
        imageIndex = cluster.awaitBackup().head().orElseThrow().lastWrite().index();
        cluster.stopBackup(1);
        earlierProofs = Files.readString(proofs(cluster.members.dataDir(1)));
        DataDirCopy.make(cluster.members.dataDir(1), null, Files.createDirectory(root.resolve("disk")), true);
        cluster.write(10);
        cluster.startBackup(1);
        cluster.awaitBackup();
        cluster.stopBackup(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anOldDiskHidesNothingUntilAnOperatorDropsTheRest() throws Exception {
        swapDisks();
        startAndAwaitSecond();
        awaitConflict(true);
        assertEquals(first, cluster.catalog().select(NEWEST).id());
        LogPrefix parent = summary(first.next()).ancestry().parent().orElseThrow();
        assertEquals(first, parent.timeline());
        assertTrue(
                parent.index() >= imageIndex && parent.index() < summary(first).lastWrite());
        Instant booted = cluster.now();
        cluster.awaitBackup();
        assertRefuses(new RestorePoint.AtTime(booted));

        passRetention();
        assertEquals(first, cluster.catalog().select(NEWEST).id());

        drop(first);
        awaitConflict(false);
        assertEquals(first.next(), cluster.catalog().select(NEWEST).id());
        Eventually.await("the expiry", () -> cluster.catalog().timelines().size() == 1);
    }

    @Test
    void bothForksReportTheWritesOfTheOther() throws Exception {
        swapDisks();
        cluster.write(1);
        startAndAwaitSecond();
        assertRefuses(NEWEST);
        cluster.stopBackup(1);

        swapDisks();
        cluster.startBackup(1);
        awaitConflict(true);
        drop(first.next());
        awaitConflict(false);
        cluster.assertRestoresV2();
        assertThrows(IOException.class, () -> drop(first));
    }

    @Test
    void anOldDiskIsNoticedAfterItsLogIsPruned() throws Exception {
        swapDisks();
        failOnceAndPrune();
        startAndAwaitSecond();
        awaitConflict(true);
        assertRefuses(NEWEST);
    }

    @Test
    void anOutageBeyondTheLogIsNoConflictAlthoughTheMemberHadMissedTheLastHead() throws Exception {
        Files.writeString(proofs(cluster.members.dataDir(1)), earlierProofs);
        failOnceAndPrune();
        cluster.members.stop(1);
        cluster.members.startMember(1);
        startAndAwaitSecond();
        cluster.assertRestoresV2();
        assertEquals(
                first, summary(first.next()).ancestry().parent().orElseThrow().timeline());
        assertFalse(cluster.findings(1).contains("backup-conflict"));
    }

    @Test
    void aForcedStartContinuesTheTimelineThatItsLogHas() throws Exception {
        cluster.members.stop(1);
        cluster.members.startAlone(1);
        cluster.write(1);
        cluster.startBackup(1);
        TimelineId forced = Eventually.await(
                "a timeline",
                Duration.ofSeconds(30),
                () -> cluster.awaitBackup().id(),
                id -> !id.sharesHistoryWith(first));
        cluster.assertRestoresV2();
        assertEquals(first, summary(forced).ancestry().parent().orElseThrow().timeline());
    }

    @Test
    void onlyARecordWithTheKeyDropsAnEncryptedTimeline() throws Exception {
        cluster.key = Optional.of(BackupKey.read(
                Files.writeString(root.resolve("key"), UUID.randomUUID().toString())));
        cluster.write(1);
        startAndAwaitSecond();
        cluster.stopBackup(1);

        new AncestryRecords(store(), Optional.empty()).add(first.next(), Ancestry.droppedThrough(1000), Instant.EPOCH);
        assertEquals(first.next(), cluster.catalog().select(NEWEST).id());
        var keyless = new TimelineDrop(store(), Optional.empty());
        assertThrows(
                IOException.class, () -> keyless.perform(List.of(first.next().toString()), Instant.EPOCH));
        drop(first.next());
        assertEquals(first, cluster.catalog().select(NEWEST).id());
    }

    @Test
    void aSnapshotFromAnotherMemberEndsWhatTheLogHasProved() throws Exception {
        try (BackedUpCluster three = new BackedUpCluster(Files.createDirectory(root.resolve("three")), 3)) {
            three.write(1);
            long follower = three.members.awaitFollower();
            three.members.stop(follower);
            Path file = Files.writeString(proofs(three.members.dataDir(follower)), "1 1\n");
            three.members.reachable().forEach(member -> prune(three, member));
            three.members.startMember(follower);
            Eventually.await("the file to be deleted", () -> Files.notExists(file));
        }
    }

    private void swapDisks() throws IOException {
        cluster.members.stop(1);
        Files.move(cluster.members.dataDir(1), root.resolve("other"));
        Files.move(root.resolve("disk"), cluster.members.dataDir(1));
        Files.move(root.resolve("other"), root.resolve("disk"));
        cluster.members.startMember(1);
    }

    private void startAndAwaitSecond() {
        cluster.startBackup(1);
        Eventually.await("a timeline", () -> cluster.awaitBackup().id().equals(first.next()));
    }

    private void failOnceAndPrune() throws IOException {
        cluster.write(1);
        cluster.setReachable(false);
        cluster.startBackup(1);
        Eventually.await("the failure", () -> cluster.findings(1).contains("backup-target"));
        cluster.stopBackup(1);
        prune(cluster, 1);
        cluster.setReachable(true);
    }

    private static void prune(BackedUpCluster cluster, long member) {
        long index = cluster.members.member(member).status().index();
        Eventually.await("the log to be pruned", () -> {
            cluster.write(50);
            try (CommittedLog log = new CommittedLog(cluster.members.member(member), 0)) {
                return log.firstIndex() > index + 20;
            }
        });
    }

    // Returns once the cluster's own history has begun to expire.
    private void passRetention() throws IOException {
        cluster.stopBackup(1);
        Full oldest =
                cluster.catalog().find(first.next()).orElseThrow().snapshots().getFirst();
        cluster.retention = Duration.ofSeconds(1);
        cluster.clockAhead = Duration.ofDays(2);
        cluster.startBackup(1);
        Eventually.await("the expiry of a snapshot", () -> !cluster.catalog()
                .find(first.next())
                .orElseThrow()
                .snapshots()
                .contains(oldest));
    }

    private void awaitConflict(boolean expected) {
        Eventually.await("the finding", () -> cluster.findings(1).contains("backup-conflict") == expected);
    }

    private void assertRefuses(RestorePoint point) {
        String message = assertThrows(IOException.class, () -> cluster.catalog().select(point))
                .toString();
        assertTrue(message.contains("choose one with --timeline") && message.contains(first.toString()), message);
    }

    private void drop(TimelineId timeline) throws IOException {
        var _ = new TimelineDrop(store(), cluster.key).perform(List.of(timeline.toString()), cluster.now());
    }

    private TimelineSummary summary(TimelineId timeline) throws IOException {
        return cluster.catalog().lineage().find(timeline).orElseThrow();
    }

    private ObjectStore store() throws IOException {
        return cluster.catalog().timelines().getFirst().timeline().store();
    }

    private static Path proofs(Path dataDir) {
        return MemberDir.in(dataDir).resolve("backup-proofs");
    }
}
