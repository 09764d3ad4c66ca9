package io.muster.backup.lineage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.LogPoint;
import io.muster.backup.format.TimelineId;
import io.muster.backup.lineage.BackupLineage.Verdict;
import io.muster.backup.restore.LateRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BackupLineageTest {
    private static final TimelineId FIRST = new TimelineId(1, 1, 1);
    private static final TimelineId COPY = FIRST.next();
    private static final TimelineId RESTORED = new TimelineId(1, 2, 1);
    private static final TimelineId OTHER = new TimelineId(1, 3, 1);

    private BackupLineage lineage = new BackupLineage(List.of());
    private long clock;

    @Test
    void anOldDiskCountsOnlyOnceItHasAWriteOfItsOwn() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(COPY, 40, sharing(FIRST, 45));
        assertDefault(FIRST);
        assertRivals(FIRST);
        assertRivals(COPY, FIRST);

        put(COPY, 46, sharing(FIRST, 45));
        assertEquals(
                List.of(FIRST, COPY),
                assertInstanceOf(Verdict.Undecided.class, lineage.verdict()).timelines());
        assertRivals(FIRST, COPY);
    }

    @Test
    void nothingIsGuessedWithoutRecords() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(COPY, 200, Ancestry.UNKNOWN);
        assertEquals(Optional.empty(), lineage.chosen());
        assertRivals(COPY, FIRST);
    }

    @Test
    void aDropCoversNoLaterWrite() {
        put(FIRST, 100, Ancestry.droppedThrough(105));
        put(COPY, 50, sharing(FIRST, 45));
        assertDefault(COPY);

        put(FIRST, 106, Ancestry.droppedThrough(105));
        assertEquals(Optional.empty(), lineage.chosen());
    }

    @Test
    void droppingATimelineKeepsItsParent() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(COPY, 200, sharing(FIRST, 105).plus(Ancestry.droppedThrough(205)));
        assertDefault(FIRST);
        assertRivals(COPY, FIRST);
    }

    @Test
    void aRestoreOfAnEarlierStateWinsAlthoughItsSourceContainsIt() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(RESTORED, 1, restored(FIRST, 60, FIRST));
        // The old cluster boots again, and then a complete copy of its disks.
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(COPY, 100, sharing(FIRST, 105));
        assertDefault(RESTORED);
        assertRivals(RESTORED);
        assertRivals(FIRST, RESTORED);
    }

    @Test
    void theLaterOfTwoChoicesWins() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        Ancestry tooEarly = restored(FIRST, 60, FIRST);
        put(RESTORED, 1, tooEarly);
        put(OTHER, 1, restored(FIRST, 105, FIRST, RESTORED));
        put(RESTORED, 1, tooEarly);
        assertDefault(OTHER);
    }

    @Test
    void aDrillHidesNothingOfAClusterThatGoesOnWriting() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        Ancestry drill = restored(FIRST, 60, FIRST);
        put(FIRST, 150, Ancestry.UNKNOWN);
        put(RESTORED, 1, drill);
        assertDefault(FIRST);

        put(RESTORED, 9, drill);
        assertEquals(Optional.empty(), lineage.chosen());
    }

    @Test
    void aRestoreInheritsWhatItsSourceContainsAndDrops() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(RESTORED, 30, restored(FIRST, 60, FIRST));
        put(OTHER, 9, restored(RESTORED, 35));
        remove(RESTORED);
        assertDefault(OTHER);
    }

    @Test
    void aFlattenedRecordOutlastsTheLinkToAnEarlierRestore() {
        put(OTHER, 100, Ancestry.UNKNOWN);
        put(FIRST, 30, restored(OTHER, 105));
        put(COPY, 90, sharing(FIRST, 35));
        put(COPY, 90, lineage.flattened(lineage.find(COPY).orElseThrow()));
        remove(FIRST);
        assertDefault(COPY);
        assertEquals(COPY.number(), lineage.lastNumber(FIRST));
    }

    @Test
    void anEmptyClusterDropsOnlyWhatItIsToldTo() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        put(OTHER, 0, Ancestry.UNKNOWN);
        assertDefault(FIRST);

        put(OTHER, 0, withOrigin(lineage.startedEmpty(List.of(FIRST))));
        assertInstanceOf(Verdict.NoWrites.class, lineage.verdict());
        assertTrue(lineage.lackedBy(lineage.startedEmpty(List.of())).isEmpty());

        put(FIRST, 106, Ancestry.UNKNOWN);
        assertDefault(FIRST);
    }

    @Test
    void aSuccessorWithoutASnapshotIsPassedOverOnlyWithoutWrites() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        lineage = lineage.with(summary(COPY, 100, false, sharing(FIRST, 105)));
        assertDefault(FIRST);

        lineage = lineage.with(summary(COPY, 200, false, sharing(FIRST, 105)));
        assertTrue(assertInstanceOf(Verdict.Undecided.class, lineage.verdict())
                .text()
                .contains("no full snapshot"));
    }

    @Test
    void anOriginIsReadOnlyIfItIsWhole() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        BackupOrigin origin = restored(FIRST, 60, FIRST).origin();
        assertEquals(origin, BackupOrigin.parse(origin.toText()));
        assertThrows(
                IllegalArgumentException.class,
                () -> BackupOrigin.parse(origin.toText().replace(" 105", " 905")));
    }

    @Test
    void aLateRestoreWaitsForThreeHeadsAtTheRecordedLag() {
        put(FIRST, 100, Ancestry.UNKNOWN);
        Ancestry records = restored(FIRST, 105);
        for (int[] lagAndLimit : new int[][] {{1, 15}, {120, 180}, {10, 180}}) {
            var arrivals = new Arrivals(Set.of(7L), Set.of(), Duration.ofSeconds(lagAndLimit[0]));
            String text = new Ancestry(Optional.empty(), Extents.NONE, BackupOrigin.NONE, arrivals, 0)
                    .addTo(new FactLines())
                    .toText();
            records = records.plus(Ancestry.from(FactLines.parse(text)));
            put(RESTORED, 1, records);
            assertEquals(
                    Duration.ofSeconds(lagAndLimit[1]),
                    LateRestore.find(lineage, 1, 7).orElseThrow().silenceLimit());
        }
    }

    // Each is the newest by its clock, and ends five entries after its last write.
    private TimelineSummary summary(TimelineId id, long lastWrite, boolean hasSnapshot, Ancestry ancestry) {
        return new TimelineSummary(
                id,
                1,
                lastWrite,
                lastWrite + 5,
                new LogPoint(lastWrite, 0),
                Instant.ofEpochSecond(++clock),
                0,
                hasSnapshot,
                ancestry);
    }

    private void put(TimelineId id, long lastWrite, Ancestry ancestry) {
        lineage = lineage.with(summary(id, lastWrite, true, ancestry));
    }

    private void remove(TimelineId id) {
        lineage = new BackupLineage(lineage.timelines().stream()
                .filter(each -> !each.id().equals(id))
                .toList());
    }

    private Ancestry restored(TimelineId source, long index, TimelineId... dropped) {
        return withOrigin(lineage.restored(new LogPrefix(source, index), "newest", List.of(dropped)));
    }

    private static Ancestry withOrigin(BackupOrigin origin) {
        return new Ancestry(Optional.empty(), Extents.NONE, origin, Arrivals.NONE, 0);
    }

    private static Ancestry sharing(TimelineId other, long index) {
        return Ancestry.sharing(Extents.of(new LogPrefix(other, index)));
    }

    private void assertDefault(TimelineId id) {
        assertEquals(
                id,
                assertInstanceOf(Verdict.Default.class, lineage.verdict())
                        .timeline()
                        .id());
    }

    private void assertRivals(TimelineId id, TimelineId... expected) {
        assertEquals(
                List.of(expected),
                lineage.rivals(lineage.find(id).orElseThrow()).stream()
                        .map(TimelineSummary::id)
                        .toList());
    }
}
