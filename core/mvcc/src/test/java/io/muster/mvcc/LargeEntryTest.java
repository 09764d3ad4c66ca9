package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.grant;
import static io.muster.mvcc.KvRequests.ok;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.revoke;
import static io.muster.mvcc.KvRequests.txn;
import static io.muster.mvcc.StoreAssertions.assertAllEqual;
import static io.muster.mvcc.StoreAssertions.assertBelow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.DiskFullException;
import io.muster.mvcc.kv.EventCursor;
import io.muster.mvcc.kv.StoredEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Entries whose changes, events or responses must not be held on the heap.
class LargeEntryTest {
    private static final String MEGABYTE = "v".repeat(1 << 20);
    private static final int KEYS = 2000;

    private final ObservedBackend backend = new ObservedBackend();
    private final StoreDriver driver = new StoreDriver(new MvccStore(backend, 100_000));

    @Test
    void readersSeeNoPartOfALargeDelete() {
        driver.fill("k", KEYS, "v");
        List<Integer> sizes = new ArrayList<>();
        backend.afterWrite = rows -> {
            sizes.add(rows.size());
            assertEquals(1, driver.keys(range("k00000", "")).size());
        };
        var response = (DeleteRangeResponse) ok(driver.attempt(delete("k", "l")));
        assertEquals(KEYS, response.getDeleted());
        assertTrue(sizes.size() > 5);
        assertTrue(sizes.stream().allMatch(size -> size < 1000));
        assertEquals(0, count(driver));
        assertEquals(0, backend.memory.openReaders());
    }

    @Test
    void crashRollsBackTheWrittenParts() {
        driver.fill("k", KEYS, "v");
        backend.flush();
        long bytes = backend.diskBytes();
        int hash = driver.read(MvccView::hash);
        driver.apply(grant(1), delete("k", "l"));

        var survivor = backend.memory.crash(backend.memory.unflushedWrites() - 1);
        var restarted = new StoreDriver(new MvccStore(survivor));
        assertEquals(1, restarted.store.appliedIndex());
        assertEquals(KEYS, count(restarted));
        assertEquals(hash, restarted.read(MvccView::hash));
        assertEquals(bytes, survivor.diskBytes());
    }

    @Test
    void entryIsRepeatedAfterAFullDisk() {
        driver.fill("k", KEYS, "v");
        backend.reset();
        backend.afterWrite = _ -> backend.memory.diskFull(backend.writes == 3);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThrows(DiskFullException.class, () -> driver.apply(put("a", ""), delete("k", "l")));
            assertEquals(KEYS, count(driver));
            assertEquals(2, driver.revision());
        }
        backend.memory.diskFull(false);
        driver.apply(put("a", ""), delete("k", "l"));
        var found = driver.get(range("a", "z")).getKvsList();
        assertEquals(1, found.size());
        assertTrue(found.stream().allMatch(kv -> kv.getVersion() == 1 && kv.getModRevision() == 3));
        assertEquals(0, backend.memory.openReaders());
    }

    @Test
    void revokeDeletesManyKeysAtOneRevision() {
        Message.Builder[] puts = new Message.Builder[KEYS];
        Arrays.setAll(puts, i -> put("k".repeat(200) + i, "").setLease(1));
        driver.apply(grant(1), txn(puts));
        var found = driver.entry(revoke(1)).revisions();
        assertEquals(1, found.size());
        assertTrue(found.stream().allMatch(revision -> revision.events().size() == KEYS));
        assertEquals(0, count(driver));
    }

    @Test
    void largeResponsesAreRefusedAndChangeNothing() {
        driver.fill("k", 33, MEGABYTE);
        var twenty = txn(put("a", ""), range("k", "l").setLimit(20));
        List<Result<Message>> results = driver.entry(
                        delete("k", "l").setPrevKv(true),
                        txn(put("b", ""), range("k", "l")),
                        twenty,
                        twenty,
                        put("a", "").setPrevKv(true))
                .results();
        assertAllEqual(EntryResponses.TOO_LARGE.result(), results.subList(0, 2));
        assertEquals(V3Error.TOO_MANY_REQUESTS.result(), results.get(3));
        assertEquals(4, driver.revision());
        assertEquals(34, driver.get(range("a", "l").setCountOnly(true)).getCount());
    }

    @Test
    void largeRevisionIsMeasuredWithoutItsValues() {
        driver.fill("k", 20, MEGABYTE);
        backend.reset();
        Applied applied = driver.entry(put("a", ""), delete("k", "l"), put("b", ""));
        assertEquals(
                List.of(3L), applied.revisions().stream().map(Revision::number).toList());
        assertBelow(9, backend.valueGets);

        long bytes = 0;
        try (MvccView view = driver.store.view();
                EventCursor cursor = view.events(4, 0)) {
            for (StoredEvent event = cursor.next(); event != null && event.revision() == 4; event = cursor.next()) {
                bytes += event.encodedBytes(true);
            }
        }
        assertEquals(20, bytes >> 20);
        assertBelow(9, backend.valueGets);
    }

    private static long count(StoreDriver store) {
        return store.get(range("k", "l").setCountOnly(true)).getCount();
    }
}
