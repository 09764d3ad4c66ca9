package io.muster.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.backup.format.NamedLog;
import io.muster.backup.lineage.Ancestry;
import io.muster.backup.lineage.Arrivals;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.Extents;
import io.muster.backup.lineage.LineageReader;
import io.muster.backup.lineage.LogPrefix;
import io.muster.backup.store.MemoryStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogTest {
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final RestorePoint NEWEST = new RestorePoint.Newest();

    private final MemoryStore store = new MemoryStore();
    private final NamedLog log = new NamedLog(store, 1);

    @Test
    void aWeekOfObjectsCostsTheListingOfItsLastTwoDays() throws IOException {
        log.fillWeek(START);

        store.pages = 0;
        assertEquals(
                2 * NamedLog.PER_DAY + 1,
                Catalog.readFor(NEWEST, store, Optional.empty(), "")
                        .select(NEWEST)
                        .changes()
                        .size());
        assertTrue(store.pages < 45, store.pages + " pages");

        var reader = new LineageReader(store, Optional.empty());
        for (int i = 0; i < 100; i++) {
            var _ = reader.read();
        }
        store.pages = 0;
        for (int i = 0; i < 32; i++) {
            var _ = reader.read();
        }
        assertEquals(32 * 5, store.pages);
    }

    @Test
    void anArchivedTimelineIsNamedAndBlocksNoLaterOne() throws IOException {
        var _ = log.snapshot(START);
        long end = log.write(START).index();
        log.end();
        var reader = new LineageReader(store, Optional.empty());
        BackupOrigin origin = reader.read().restored(new LogPrefix(log.timeline.id(), end), "newest", List.of());
        var later = new NamedLog(store, 2);
        var _ = reader.records()
                .add(
                        later.timeline.id(),
                        new Ancestry(Optional.empty(), Extents.NONE, origin, Arrivals.NONE, 0),
                        START);
        Set<String> old = store.names();
        for (int i = 0; i < 5; i++) {
            var _ = later.write(START.plusSeconds(i));
        }
        var _ = later.snapshot(START.plusSeconds(9));
        later.end();
        reader.records().renew(later.timeline.id(), START.plusSeconds(9));

        store.archived.addAll(old);

        Catalog catalog = Catalog.readFor(NEWEST, store, Optional.empty(), "");
        assertEquals(later.timeline.id(), catalog.select(NEWEST).id());
        assertEquals(1, catalog.unreadable().size());
        assertTrue(catalog.unreadable().getFirst().contains("archive storage class"));
    }

    @Test
    void aTimelineThatBeganUnderASlowClockDoesNotHideItsParent() throws IOException {
        var _ = log.snapshot(START);
        var _ = log.write(START.plusSeconds(10));
        long end = log.write(START.plusSeconds(20)).index();
        log.end();
        var reader = new LineageReader(store, Optional.empty());
        BackupOrigin origin = reader.read().restored(new LogPrefix(log.timeline.id(), end), "newest", List.of());
        var child = new NamedLog(store, 2);
        var _ = reader.records()
                .add(
                        child.timeline.id(),
                        new Ancestry(Optional.empty(), Extents.NONE, origin, Arrivals.NONE, 0),
                        START);
        var _ = child.snapshot(START.minusSeconds(9_000));
        var _ = child.write(START.minusSeconds(8_990));
        var _ = child.write(START.plusSeconds(60));
        var _ = child.write(START.plusSeconds(70));
        child.end();
        Catalog catalog = Catalog.read(store, Optional.empty(), "");
        List<String> warnings = new ArrayList<>();

        assertEquals(
                child.timeline.id(),
                catalog.select(new RestorePoint.AtTime(START.plusSeconds(65)), warnings::add)
                        .id());
        assertEquals(List.of(), warnings);
        assertEquals(
                log.timeline.id(),
                catalog.select(new RestorePoint.AtTime(START.plusSeconds(15)), warnings::add)
                        .id());
        assertEquals(1, warnings.size());
    }

    @Test
    void aSnapshotFromTheFutureDoesNotDateLaterChanges() throws IOException {
        var _ = log.snapshot(START);
        var _ = log.write(START);
        var _ = log.snapshot(START.plusSeconds(9_000));
        var _ = log.write(START.plusSeconds(10));
        log.end();

        Inventory timeline = Catalog.read(store, Optional.empty(), "").select(NEWEST);

        assertEquals(START.plusSeconds(10), timeline.periods().getLast().to());
    }

    /// The snapshot is at second 0 and has entry 1. The other entries have these seconds.
    @ParameterizedTest
    @CsvSource({
        "10 20 30, 15, 2, false, false",
        "10 20 30, 30, 4, false, false",
        "10 20 30, 31, 4, true, false",
        "10 20 30, -1, -1, false, false",
        "10 20 -9000 30, 15, 2, false, true",
        "10 20 -9000 30, 25, 4, false, true",
        "10 20 -9000 30, -60, -1, false, false",
        "10 9000 20 30, 25, 4, false, true",
        "10 9000 20 30, 90, 5, true, true",
        "10 20 30 9000 40, 15, 2, false, false",
        "10 900000, 800000, 2, false, true"
    })
    void aTimeIsAtTheSmallestStepAcrossIt(String seconds, long time, long index, boolean beyond, boolean doubt)
            throws IOException {
        var _ = log.snapshot(START);
        for (String second : seconds.split(" ", -1)) {
            var _ = log.write(START.plusSeconds(Long.parseLong(second)));
        }
        log.end();

        Moment moment = Moment.of(Catalog.read(store, Optional.empty(), "").select(NEWEST), START.plusSeconds(time));

        assertEquals(
                List.of(index, beyond, doubt),
                List.of(moment.index(), moment.beyond(), moment.doubt().isPresent()));
    }
}
