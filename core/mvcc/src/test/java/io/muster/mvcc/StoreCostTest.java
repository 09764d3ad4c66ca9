package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.compact;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.grant;
import static io.muster.mvcc.KvRequests.ok;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.revoke;
import static io.muster.mvcc.KvRequests.txn;
import static io.muster.mvcc.StoreAssertions.assertBelow;
import static io.muster.mvcc.StoreAssertions.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.Table;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts what requests read and write.
class StoreCostTest {
    private static final int KEYS = 2000;

    private final ObservedBackend backend = new ObservedBackend();
    private final StoreDriver driver = new StoreDriver(new MvccStore(backend));

    @Test
    void putsNeedNoScanAndOneWritePerEntry() {
        driver.apply(put("old", "1"));
        backend.reset();
        driver.apply(put("old", "2"), put("new", "1"), put("new", "2"));
        assertEquals(0, backend.scans);
        assertEquals(1, backend.writes);
        assertEquals(1, backend.gets, "the new key");
    }

    @ParameterizedTest
    @EnumSource
    void previousValuesAreReadOnlyWhenWanted(EventDetail events) {
        driver.apply(put("old", "1"));
        var restarted = new MvccStore(backend);
        backend.reset();
        var commands = List.of(KvRequests.command(put("old", "2")).build());
        Applied applied =
                restarted.apply(restarted.appliedIndex() + 1, Instant.EPOCH, commands, EntryRules.FIRST, events);
        assertEquals(events == EventDetail.NONE ? 0 : 1, applied.revisions().size());
        assertEquals(events == EventDetail.PREVIOUS ? 2 : 1, backend.gets);
    }

    @Test
    void newestKeyNeedsNoScan() {
        driver.apply(put("a", "1"), put("a", "2"));
        backend.reset();
        assertEquals(List.of("a"), driver.keys(range("a", "")));
        assertEquals(List.of(), driver.keys(range("b", "")));
        assertEquals(0, backend.scans);
        assertEquals(1, backend.gets, "the key that is not cached");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void pagedListIsLinearWhileKeysChange(int members) {
        driver.fill("k", KEYS, "listed");
        long revision = driver.revision();
        driver.fill("k", KEYS / 2, "later");
        driver.apply(delete("k01500", "k01800"));
        backend.reset();
        // With several members, this one sees only some of the pages.
        int pages = 0;
        for (int first = 0; first < KEYS; first += 20 * members, pages++) {
            String start = first == 0 ? "k" : "k%05d\0".formatted(first - 1);
            RangeResponse page = driver.get(range(start, "l").setLimit(20).setRevision(revision));
            assertEquals(KEYS - first, page.getCount());
            assertEquals(20, page.getKvsList().size());
            assertTrue(page.getKvsList().stream().allMatch(kv -> kv.getValue().equals(bytes("listed"))));
        }
        assertEquals(20 * pages, backend.valueGets);
        assertBelow(6 * KEYS, backend.steps);
    }

    @Test
    void pageOfARecentRevisionDoesNotReadOldVersions() {
        for (String value : List.of("1", "2", "3", "listed")) {
            driver.fill("k", 100, value);
        }
        RangeRequest.Builder request = range("k", "l").setLimit(50).setRevision(driver.revision());
        RangeResponse expected = driver.get(request);
        driver.apply(put("k00003", "a"), put("k00003", "b"), put("k00004+", "new"), put("other", ""));
        driver.apply(delete("k00000", "k00002"), put("k00001", "again"), delete("k00099", ""));
        backend.reset();

        RangeResponse page = driver.get(request);

        assertEquals(expected.getKvsList(), page.getKvsList());
        assertEquals(100, page.getCount());
        assertBelow(70, backend.steps);
    }

    @Test
    void repeatedCountReadsOnlyTheChanges() {
        driver.fill("k", KEYS, "v");
        backend.reset();
        assertEquals(KEYS, driver.get(range("k", "l").setCountOnly(true)).getCount());
        assertEquals(0, backend.valueGets);

        driver.apply(put("k-new", ""), put("other", ""), put("k00007", ""), delete("k00001", "k00004"));
        backend.reset();
        assertEquals(KEYS - 2, driver.get(range("k", "l").setLimit(1)).getCount());
        assertBelow(20, backend.steps);

        driver.apply(delete("k00010", ""), put("other", ""), put("other", ""));
        driver.apply(compact(driver.revision()));
        driver.purge();
        assertEquals(KEYS - 3, driver.get(range("k", "l").setLimit(1)).getCount());
    }

    @Test
    void hotKeyDoesNotSlowRanges() {
        driver.apply(put("a", ""), put("z", ""));
        for (int i = 0; i < KEYS; i++) {
            driver.apply(put("hot", "v" + i));
        }
        backend.reset();
        assertEquals(List.of("a", "hot", "z"), driver.keys(range("a", "\0")));
        RangeResponse past = driver.get(range("a", "\0").setRevision(1004));
        assertEquals(bytes("v1000"), past.getKvs(1).getValue());
        assertEquals(
                past.getKvs(1), driver.get(range("hot", "").setRevision(1004)).getKvs(0));
        assertBelow(20, backend.steps);
    }

    @Test
    void sortedRangeHoldsAndLoadsOnlyWhatItReturns() {
        driver.fill("k", KEYS, "v".repeat(100));
        driver.apply(put("k00500", "w"));
        backend.reset();
        var asked = new AtomicLong();
        RangeRequest.Builder request = range("k", "l").setLimit(2).setSortOrder(SortOrder.DESCEND);
        for (SortTarget target : new SortTarget[] {SortTarget.MOD, SortTarget.VALUE}) {
            RangeResponse response = ok(driver.range(request.setSortTarget(target), bytes -> {
                asked.addAndGet(bytes);
                return null;
            }));
            assertEquals(bytes("k00500"), response.getKvs(0).getKey());
            assertEquals(target == SortTarget.MOD ? 2 : 2 + KEYS, backend.valueGets);
        }
        assertBetween(200L, 2000L, asked.get());
    }

    @Test
    void rangeBeyondItsMemoryLoadsNoValue() {
        driver.fill("k", 100, "v".repeat(10_000));
        backend.reset();
        var asked = new AtomicLong();
        assertEquals(
                V3Error.TOO_MANY_REQUESTS.result(),
                driver.range(
                        range("k", "l"), bytes -> asked.addAndGet(bytes) > 500_000 ? V3Error.TOO_MANY_REQUESTS : null));
        assertEquals(0, backend.valueGets);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeDeleteReadsEachRowOnceAndCachesNone(boolean revokes) {
        int keys = 5000;
        Message.Builder[] puts = new Message.Builder[keys];
        Arrays.setAll(puts, i -> put("k" + i, "").setLease(1));
        driver.apply(grant(1), txn(puts), put("used", ""));
        var restarted = new MvccStore(backend, 2 << 20);
        backend.reset();

        new StoreDriver(restarted).apply(revokes ? revoke(1) : delete("k", "l"));

        assertTrue(backend.writes > 1, "it is written in parts");
        assertBelow(20, backend.gets);
        assertBelow((revokes ? 2 : 1) * keys + 20, backend.steps);
        assertEquals(1, restarted.state().keys());
        assertNull(restarted.cachedRange(range("k1", "").build(), Identity.getDefaultInstance()));
    }

    @Test
    void revocationDoesNotScanTheKeysBetweenItsOwn() {
        driver.fill("k", KEYS, "");
        Message.Builder[] puts = new Message.Builder[50];
        Arrays.setAll(puts, i -> put("k%05d".formatted(i < 10 ? i : 40 * i), "").setLease(1));
        driver.apply(grant(1), txn(puts));
        backend.reset();
        driver.apply(revoke(1));
        assertEquals(KEYS - 50, driver.store.state().keys());
        assertBelow(200, backend.steps);
    }

    @Test
    void compactionIsShortAndPurgeReadsOnlyNewChanges() {
        driver.fill("k", KEYS, "1");
        driver.fill("k", KEYS, "2");
        driver.apply(put("a", "1"));
        backend.reset();
        driver.apply(compact(driver.revision()));
        assertBelow(3, backend.steps + backend.gets);
        assertTrue(driver.purge() > 3);

        driver.apply(put("a", "2"));
        driver.apply(compact(driver.revision()));
        backend.reset();
        driver.purge();
        assertBelow(5, backend.steps);

        backend.reset();
        assertFalse(driver.store.purge());
        assertEquals(0, backend.scans + backend.gets + backend.writes);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 180", "8, 16000, 180", "150, 0, 450"})
    void purgeStepsGrowOnlyWithTheNumberOfConcurrentPuts(int puts, int valueBytes, int changes) {
        for (int pass = 0; pass < 2; pass++) {
            driver.fill("k", KEYS, "1");
            driver.apply(compact(driver.revision()));
            assertPurgeStep(180);

            driver.fill("n", puts, "v".repeat(valueBytes));
            driver.apply(delete("k", "l"));
            assertPurgeStep(changes);
            assertPurgeStep(180);
            driver.purge();
        }
    }

    @Test
    void purgeCatchesUpWithLargeBatchesOfWritesAndCompactions() {
        int rounds = 0;
        do {
            assertBetween(0, 6, rounds++);
            driver.fill("k", KEYS, "1");
            driver.apply(delete("k", "l"), put("a", "1"));
            driver.apply(compact(driver.revision()));
            assertTrue(rows(Table.REVISIONS) > KEYS, "the compaction leaves its work to the purge");
        } while (driver.store.purge());
        assertTrue(rounds > 1, "the first step is short, so writes arrive during the purge");
        assertEquals(1, rows(Table.VALUES), "the newest value of a");
        assertEquals(1, rows(Table.REVISIONS), "the compaction revision");
        assertEquals(0, rows(Table.VERSIONS));
    }

    private int rows(Table table) {
        int rows = 0;
        try (Cursor cursor = backend.scan(table, new byte[0], null)) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    private void assertPurgeStep(int changes) {
        backend.reset();
        assertTrue(driver.store.purge());
        assertEquals(changes + 1, backend.steps, "the purged changes and the next one");
    }
}
