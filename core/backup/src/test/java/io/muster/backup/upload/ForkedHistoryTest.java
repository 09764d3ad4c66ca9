package io.muster.backup.upload;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.Head;
import io.muster.backup.format.LogPoint;
import io.muster.backup.format.Timeline;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.AncestryRecords;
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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void aClusterRecordsNothingInAFolderThatAnotherHasBegunFirst() throws Exception {
        original.write(5);
        original.startBackup(1);
        awaitTimelineOf(original);
        original.stopBackup(1);
        Head foreign = inventory(first).head().orElseThrow();
        Timeline contested = new Timeline(inventory(first).timeline().store(), first.next(), Optional.empty());
        AtomicBoolean begun = new AtomicBoolean();
        rules.beforePut = name -> {
            if (name.startsWith(contested.id().folder() + "/") && !begun.getAndSet(true)) {
                assertDoesNotThrow(() -> contested.begin(foreign));
            }
        };
        copy.host = rules;
        copy.write(9);
        copy.startBackup(1);

        assertEquals(contested.id().next(), awaitTimelineOf(copy));
        assertFalse(new AncestryRecords(contested.store(), Optional.empty()).exist(contested.id()));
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
        if (head.index() > cluster.members.member(1).status().index()) {
            return false;
        }
        try (CommittedLog log = new CommittedLog(cluster.members.member(1), 0)) {
            byte[] entry = log.read(head.index(), head.index(), 1).getFirst().payload();
            return LogPoint.of(head.index(), Operation.decode(entry)).equals(head.point());
        }
    }

    private void assertRestores(BackedUpCluster cluster, TimelineId id) throws Exception {
        Event live = assertInstanceOf(Event.class, cluster.members.member(1).look(Key.of("/key")));
        Rebuild.Reached reached = new Rebuild(inventory(id), new RestorePoint.Newest(), true, (_, _, _) -> {}, _ -> {})
                .into(root.resolve("room"), (_, _, _) -> {});
        assertEquals(live.node().modifiedIndex(), reached.v2Index());
    }
}
