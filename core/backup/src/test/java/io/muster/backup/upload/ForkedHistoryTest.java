package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.ClientWrite;
import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.AncestryRecords;
import io.muster.backup.lineage.Extents;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.lineage.TimelineDrop;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.consensus.Operation;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.member.CommittedLog;
import io.muster.member.TestCluster;
import io.muster.storage.DataDirCopy;
import io.muster.storage.Directories;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two clusters from copies of one disk, whose logs both contain the head at their common target.
@Tag("integration")
class ForkedHistoryTest {
    private Path root;
    private BackedUpCluster original;
    private BackedUpCluster copy;
    private TimelineId first;
    private final TargetRules rules = new TargetRules();

    @BeforeEach
    void fork(@TempDir Path temporary) throws IOException {
        root = temporary;
        original = new BackedUpCluster(root, 1);
        original.host = rules;
        original.write(1);
        original.startBackup(1);
        first = original.awaitBackup().id();
        original.stopBackup(1);
        Path second = Files.createDirectory(root.resolve("second"));
        copy = new BackedUpCluster(second, root, TestCluster.start(second, 1, 50));
        copy.members.stop(1);
        Directories.delete(copy.members.dataDir(1));
        DataDirCopy.make(original.members.dataDir(1), null, Files.createDirectory(copy.members.dataDir(1)), true);
        copy.members.startMember(1);
    }

    @AfterEach
    void stop() {
        copy.close();
        original.close();
    }

    @Test
    void changesBeyondTheHeadKeepAnotherLogOut() throws Exception {
        rules.refused = name -> name.contains("/heads/");
        original.write(5);
        original.startBackup(1);
        long uploaded = original.members.member(1).status().index();
        Eventually.await(
                "the changes", () -> inventory(first).changes().getLast().index() >= uploaded);
        original.stopBackup(1);
        assertTrue(inventory(first).head().orElseThrow().index() < uploaded);

        copy.write(9);
        copy.startBackup(1);

        assertEquals(first.next(), awaitTimelineOf(copy));
        assertRestores(original, first);
        assertRestores(copy, first.next());

        // Each continues its own timeline, whichever has the highest number.
        rules.refused = _ -> false;
        for (int turn = 0; turn < 2; turn++) {
            original.write(1);
            original.startBackup(1);
            assertEquals(first, awaitTimelineOf(original));
            original.stopBackup(1);
            copy.stopBackup(1);
            copy.write(1);
            copy.startBackup(1);
            assertEquals(first.next(), awaitTimelineOf(copy));
        }
        assertEquals(2, copy.catalog().timelines().size());
        assertRestores(original, first);
    }

    @Test
    void twoLogsThatExtendOneHeadBecomeBranchesAndAreLeft() throws Exception {
        original.write(5);
        copy.write(9);
        CountDownLatch decided = new CountDownLatch(2);
        rules.beforePut = name -> {
            if (name.contains("/changes/")) {
                decided.countDown();
                Eventually.await("both uploads", () -> decided.getCount() == 0);
            }
        };
        copy.host = rules;
        original.startBackup(1);
        copy.startBackup(1);

        Eventually.await("the branches", () -> branches().size() == 2);

        List<Inventory> branches = branches();
        assertRestores(
                copy,
                branches.stream().max(ForkedHistoryTest::byEnd).orElseThrow().id());
        assertRestores(
                original,
                branches.stream().min(ForkedHistoryTest::byEnd).orElseThrow().id());
        assertThrows(IOException.class, () -> original.restore(new RestorePoint.Newest()));
        for (BackedUpCluster cluster : List.of(original, copy)) {
            Eventually.await(
                    "a timeline of its own",
                    () -> awaitTimelineOf(cluster).branch().isEmpty());
            cluster.write(1);
            assertRestores(cluster, awaitTimelineOf(cluster));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, ''", "true, head", "false, ''", "false, head"})
    void twoLogsThatBeginAtOnceStayApart(boolean longerIsLate, String delayedObject) throws Exception {
        // Neither log has this end, so both must begin a timeline.
        Head last = inventory(first).head().orElseThrow();
        inventory(first).timeline().put(farAhead(last, last.lastWrite()));
        original.write(5);
        copy.write(9);
        BackedUpCluster late = longerIsLate ? copy : original;
        BackedUpCluster early = longerIsLate ? original : copy;
        CompletableFuture<Boolean> delayed = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        rules.beforePut = name -> {
            if (name.startsWith(first.next() + "/" + delayedObject)) {
                delayed.complete(true);
                released.join();
            }
        };
        early.host = BackupHost.SYSTEM;
        late.host = rules;
        TimelineId ofEarly;
        try {
            late.startBackup(1);
            Eventually.await("the delayed upload", delayed::isDone);
            early.startBackup(1);
            ofEarly = awaitTimelineOf(early);
            early.stopBackup(1);
        } finally {
            released.complete(true);
        }
        TimelineId ofLate = awaitTimelineOf(late);

        assertThrows(IOException.class, () -> late.restore(new RestorePoint.Newest()));
        assertRestores(early, ofEarly);
        assertRestores(late, ofLate);
        Eventually.await("the finding", () -> late.findings(1).contains("backup-conflict"));
        var _ = new TimelineDrop(inventory(first).timeline().store(), Optional.empty())
                .perform(List.of(ofEarly.toString()), late.now());
        Eventually.await("the remedy", () -> !late.findings(1).contains("backup-conflict"));
        late.assertRestoresV2();
    }

    @Test
    void aRecordSaysNothingOfAnotherLogsChangesBeyondTheHead() throws Exception {
        Head last = inventory(first).head().orElseThrow();
        rules.refused = name -> name.contains("/heads/") || name.contains("/claims/");
        copy.host = rules;
        copy.write(9);
        copy.startBackup(1);
        Eventually.await("the changes", () -> inventory(first).changes().stream()
                .anyMatch(each -> each.index() >= last.index() + 9));
        copy.stopBackup(1);
        // A third log has the original's writes, and has then gone its own way.
        original.write(5);
        Eventually.await("the status", () -> original.members.member(1).status().index() >= last.index() + 5);
        LogPoint write = pointAt(original, original.members.member(1).status().index());
        new Timeline(inventory(first).timeline().store(), first.next(), Optional.empty())
                .begin(farAhead(last, new ClientWrite(write.index(), write.fingerprint(), last.time())));

        original.startBackup(1);
        Eventually.await("a record", () -> original.catalog()
                .lineage()
                .find(first)
                .orElseThrow()
                .ancestry()
                .shares()
                .has(first.next()));

        assertThrows(IOException.class, () -> original.restore(new RestorePoint.Newest()));
    }

    @Test
    void failingAttemptsToBeginShareOneFolder() throws Exception {
        Head last = inventory(first).head().orElseThrow();
        inventory(first).timeline().put(farAhead(last, last.lastWrite()));
        AtomicInteger attempts = new AtomicInteger();
        rules.refused = name -> name.contains("/heads/") && attempts.incrementAndGet() <= 2;
        rules.beforePut = name -> {
            if (name.contains("/heads/") && attempts.get() < 2) {
                original.write(1);
            }
        };
        original.startBackup(1);

        assertEquals(first.next(), awaitTimelineOf(original));
        assertRestores(original, first.next());
    }

    // The other cluster claims nothing, like one of 0.3.0.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClusterRecordsNothingInAFolderThatAnotherHasBegunFirst(boolean hasRecord) throws Exception {
        original.write(5);
        original.startBackup(1);
        awaitTimelineOf(original);
        original.stopBackup(1);
        Head foreign = inventory(first).head().orElseThrow();
        Timeline contested = new Timeline(inventory(first).timeline().store(), first.next(), Optional.empty());
        AncestryRecords records = new AncestryRecords(contested.store(), Optional.empty());
        AtomicBoolean begun = new AtomicBoolean();
        rules.beforePut = name -> {
            if (name.startsWith(contested.id().folder() + "/") && !begun.getAndSet(true)) {
                assertDoesNotThrow(() -> contested.begin(foreign));
                if (hasRecord) {
                    Ancestry shared = Ancestry.sharing(Extents.of(new LogPrefix(first, foreign.index())));
                    assertDoesNotThrow(() -> records.add(contested.id(), shared, Instant.EPOCH));
                }
            }
        };
        copy.host = rules;
        copy.write(9);
        copy.startBackup(1);

        assertEquals(contested.id().next(), awaitTimelineOf(copy));
        assertEquals(hasRecord, records.exist(contested.id()));
        assertThrows(IOException.class, () -> copy.restore(new RestorePoint.Newest()));
    }

    @Test
    void aMembersOwnEntryIsNoClientWrite() throws Exception {
        Head before = inventory(first).head().orElseThrow();
        copy.startBackup(1);
        try (CommittedLog log = new CommittedLog(copy.members.member(1), 0)) {
            Eventually.await("an empty entry", () -> TestCluster.await(log.writeEmptyEntry()));
        }
        Eventually.await(
                "a later entry", () -> inventory(first).head().orElseThrow().index() > before.index());
        assertTrue(before.lastWrite().point().isKnown());
        assertEquals(before.lastWrite(), inventory(first).head().orElseThrow().lastWrite());

        copy.write(1);
        awaitTimelineOf(copy);
        assertTrue(inventory(first).head().orElseThrow().lastWrite().index() > before.index());
    }

    private static Head farAhead(Head head, ClientWrite lastWrite) {
        return head.movedTo(new LogPoint(head.index() + 100_000, 1), head.time(), head.revision(), lastWrite);
    }

    private static int byEnd(Inventory one, Inventory other) {
        return Long.compare(
                one.changes().getLast().index(), other.changes().getLast().index());
    }

    private List<Inventory> branches() throws IOException {
        return original.catalog().timelines().stream()
                .filter(each -> !each.id().branch().isEmpty() && each.head().isPresent())
                .toList();
    }

    private Inventory inventory(TimelineId id) throws IOException {
        return original.catalog().timelines().stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    // The timeline whose head is new, and is in the cluster's log.
    private TimelineId awaitTimelineOf(BackedUpCluster cluster) {
        Instant now = cluster.now();
        List<TimelineId> found = new ArrayList<>();
        Eventually.await("the backup", () -> {
            for (Inventory each : cluster.catalog().timelines()) {
                Head head = each.head().orElse(null);
                if (head != null && head.restorable() && head.time().isAfter(now) && isInLog(cluster, head)) {
                    return found.add(each.id());
                }
            }
            return false;
        });
        return found.getFirst();
    }

    private static boolean isInLog(BackedUpCluster cluster, Head head) throws IOException {
        return head.index() <= cluster.members.member(1).status().index()
                && pointAt(cluster, head.index()).equals(head.point());
    }

    private static LogPoint pointAt(BackedUpCluster cluster, long index) throws IOException {
        try (CommittedLog log = new CommittedLog(cluster.members.member(1), 0)) {
            return LogPoint.of(
                    index, Operation.decode(log.read(index, index, 1).getFirst().payload()));
        }
    }

    private void assertRestores(BackedUpCluster cluster, TimelineId id) throws Exception {
        Event live = assertInstanceOf(Event.class, cluster.members.member(1).look(Key.of("/key")));
        Rebuild.Reached reached = new Rebuild(inventory(id), new RestorePoint.Newest(), true, (_, _, _) -> {}, _ -> {})
                .into(root.resolve("room"), (_, _, _) -> {});
        assertEquals(live.node().modifiedIndex(), reached.v2Index());
    }
}
