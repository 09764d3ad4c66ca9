package io.muster.backup.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.BackupObject.Changes;
import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import io.muster.consensus.Operation;
import io.muster.keyspace.Command;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two logs that are equal up to entry 10. After it, the fingerprints of one are 1000 higher.
class TimelineFolderTest {
    private static final long ONE = 0;
    private static final long OTHER = 1000;

    private Path root;
    private Timeline timeline;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        root = temporary;
        ObjectStore store = ObjectStore.open(new BackupUrl.Directory(root.toString()), DiskReserve.NONE);
        timeline = new Timeline(store, new TimelineId(1, 2, 1), Optional.empty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void overlapsAndGapsOfOneLogAreOneBranch(boolean named) throws IOException {
        put(ONE, 1, 10, named);
        put(ONE, 11, 15, named);
        put(ONE, 11, 17, named);
        put(ONE, 18, 20, named);
        put(ONE, 25, 30, named);

        assertEquals(List.of(List.of(10L, 15L, 17L, 20L, 30L)), ends());
        assertEquals(timeline.id(), timeline.branches().getFirst().id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleWriterOfAnotherLogMakesABranch(boolean named) throws IOException {
        put(ONE, 1, 10, named);
        put(ONE, 11, 17, named);
        put(ONE, 18, 20, named);
        put(OTHER, 11, 15, named);

        assertEquals(List.of(List.of(10L, 17L, 20L), List.of(10L, 15L)), ends());
        List<Branch> branches = timeline.branches();
        assertEquals(10, branches.getFirst().sharedIndex());
        assertEquals(
                Optional.of(branches.getLast().id()),
                TimelineId.parse(branches.getLast().id().toString()));

        put(OTHER, 16, 25, named);
        assertEquals(
                branches.reversed().stream().map(Branch::id).toList(),
                timeline.branches().stream().map(Branch::id).toList());
    }

    @Test
    void anObjectOfAnotherLogFillsNoGap() throws IOException {
        put(ONE, 1, 10, true);
        put(OTHER, 11, 15, true);
        put(ONE, 16, 20, true);

        assertEquals(List.of(List.of(10L, 20L), List.of(10L, 15L)), ends());
    }

    @Test
    void aBranchHasItsOwnHeadBehindThoseOfALongerOne() throws IOException {
        put(ONE, 1, 10, true);
        put(ONE, 11, 15, true);
        put(OTHER, 11, 20, true);
        timeline.put(head(15, 1));
        for (int sequence = 1; sequence < 10; sequence++) {
            Head head = head(20, sequence);
            timeline.put(head.movedTo(new LogPoint(20, 1020), head.time(), 0, head.lastWrite()));
        }

        assertEquals(
                List.of(new LogPoint(20, 1020), new LogPoint(15, 15)),
                timeline.branches().stream()
                        .map(branch -> branch.head().orElseThrow().point())
                        .toList());
    }

    @Test
    void changesBeyondTheHeadCount() throws IOException {
        put(ONE, 1, 10, true);
        timeline.begin(head(10, 1));
        put(ONE, 11, 15, true);

        Branch branch = timeline.branches().getFirst();

        assertEquals(new LogPoint(15, 15), branch.end());
        assertEquals(14, branch.lastWrite().index());
    }

    @Test
    void aStaleHeadDoesNotMoveTheEndBack() throws IOException {
        for (int sequence = 1; sequence <= 20; sequence++) {
            timeline.put(head(10 + sequence / 5, sequence));
        }
        timeline.put(head(10, 21));
        assertEquals(head(14, 20), timeline.head());

        timeline.heads().deleteOld();

        assertEquals(head(14, 20), timeline.head());
        assertEquals(
                8, timeline.store().first(timeline.id() + "/heads/", "0", 100).size());
        timeline.deleteAll();
        assertTrue(timeline.isUnused());
    }

    @Test
    void onlyTheFirstClaimIsAloneUntilTheTimelineIsDeleted() throws IOException {
        Head head = head(15, 0);
        String first = ClaimFolder.nameFor(head);
        String second = ClaimFolder.nameFor(head.movedTo(new LogPoint(15, 1015), head.time(), 0, head.lastWrite()));

        assertEquals(List.of(first), timeline.claims().add(first));
        assertEquals(List.of(first), timeline.claims().add(first));
        assertEquals(List.of(first, second), timeline.claims().add(second));
        assertTrue(timeline.isUnused());

        timeline.deleteAll();
        assertEquals(List.of(), timeline.claims().names());
    }

    @Test
    void aDamagedHeadIsNotPassedOver() throws IOException {
        timeline.begin(head(10, 1));
        timeline.put(head(11, 2));
        String folder = timeline.id() + "/heads/";
        Files.writeString(
                root.resolve(folder + timeline.store().first(folder, "0", 1).getFirst()), "damaged");

        assertThrows(DamagedObject.class, timeline::head);
    }

    @Test
    void aRefusedUploadCountsOnlyIfTheTargetHasTheSameContent() throws IOException {
        Changes stored = put(ONE, 1, 10, true);
        timeline.put(head(10, 1));
        ObjectStore writable = timeline.store();
        var refusing = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (_, method, arguments) -> {
                    if (method.getName().equals("put")) {
                        throw new IOException("locked");
                    }
                    return method.invoke(writable, arguments);
                });
        timeline = new Timeline(refusing, timeline.id(), Optional.empty());

        put(ONE, 1, 10, true);
        timeline.put(head(10, 1));

        assertThrows(IOException.class, () -> put(ONE, 1, 11, true));
        assertThrows(IOException.class, () -> timeline.put(stored, part(OTHER, 11, 20)));
        Head first = head(10, 1);
        Head later = first.movedTo(first.point(), Instant.ofEpochSecond(1), 0, first.lastWrite());
        assertThrows(IOException.class, () -> timeline.put(later));
    }

    private List<List<Long>> ends() throws IOException {
        return timeline.branches().stream()
                .map(branch -> branch.changes().stream().map(Changes::index).toList())
                .toList();
    }

    private Changes put(long log, long first, long last, boolean named) throws IOException {
        Changes object = named
                ? new Changes(
                        last,
                        Instant.EPOCH,
                        first,
                        false,
                        0,
                        fingerprint(log, first - 1),
                        fingerprint(log, last),
                        last - 1)
                : new Changes(last, Instant.EPOCH, first, false, 0);
        timeline.put(object, part(log, first, last));
        return object;
    }

    private static LogPart part(long log, long first, long last) {
        return new LogPart(
                LongStream.rangeClosed(first, last)
                        .<Operation>mapToObj(
                                index -> Operation.Batch.of(1, fingerprint(log, index), List.of(new Command.Expire())))
                        .toList(),
                Optional.empty());
    }

    private static long fingerprint(long log, long index) {
        return index > 10 ? log + index : index;
    }

    private static Head head(long index, long sequence) {
        return new Head(
                7, index, index, Instant.EPOCH, 0, true, false, "", new ClientWrite(3, 3, Instant.EPOCH), sequence);
    }
}
