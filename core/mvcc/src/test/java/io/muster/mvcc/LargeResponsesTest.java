package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.command;
import static io.muster.mvcc.KvRequests.compact;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.ok;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.txn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.DeleteRangeResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.EventDetail;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.MeteredView;
import io.muster.mvcc.kv.Keys;
import io.muster.mvcc.kv.RangeChunks;
import io.muster.mvcc.kv.RangeCounts;
import io.muster.mvcc.kv.RangeOutlines;
import io.muster.mvcc.kv.SortMemory;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Responses of many parts equal those that are built at once.
class LargeResponsesTest {
    private static final int KEYS = 5_000;
    private static final EntryRules OMITTING = new EntryRules(4, false);

    private final StoreDriver driver = filled();

    @ParameterizedTest
    @ValueSource(longs = {0, 200_000, 100_000_000})
    void everyOrderIsTheSameWithAnyMemoryForSorting(long sortBytes) {
        SortMemory budget = new SortMemory(sortBytes);
        try (MvccView view = driver.store.view();
                var outlines = new RangeOutlines(new RangeCounts(), budget)) {
            Keys keys = new Keys(view.tables(), StoredState.load(view.tables()).totals());
            for (SortTarget target : List.of(SortTarget.KEY, SortTarget.VERSION, SortTarget.MOD, SortTarget.VALUE)) {
                for (SortOrder order : List.of(SortOrder.NONE, SortOrder.DESCEND)) {
                    for (long limit : List.of(0L, 4_500L)) {
                        RangeRequest.Builder request = range("k", "l")
                                .setSortTarget(target)
                                .setSortOrder(order)
                                .setLimit(limit);
                        assertEquals(
                                driver.get(request),
                                whole(ok(outlines.outline(keys, request.build()))),
                                request::toString);
                        assertEquals(0, budget.used());
                    }
                }
            }
        }
    }

    @Test
    void stalledSortsDoNotAddPassesToAnother() {
        RangeRequest request = range("k", "l").setSortOrder(SortOrder.DESCEND).build();
        try (var outlines = new RangeOutlines(new RangeCounts(), new SortMemory(400_000));
                MvccView view = driver.store.view()) {
            long alone = work(view, outlines, request);
            Keys keys = new Keys(view.tables(), StoredState.load(view.tables()).totals());
            for (int i = 0; i < 4; i++) {
                var stalled = (Outline.Listed<RangeResponse>) ok(outlines.outline(keys, request));
                var _ = ok(stalled.parts().read(ResponseMemory.UNLIMITED));
            }
            assertEquals(alone, work(view, outlines, request));
        }
    }

    @Test
    void sortingValuesWithACommonBeginningReadsEachOnlyAFewTimes() {
        driver.apply(IntStream.range(0, 1_000)
                .mapToObj(i -> put("json" + i, "{".repeat(300) + i * 7919 % 1_000 + "}".repeat(300)))
                .toArray(Message.Builder[]::new));
        try (var outlines = new RangeOutlines(new RangeCounts(), new SortMemory(300_000));
                MvccView view = driver.store.view()) {
            long work = work(
                    view,
                    outlines,
                    range("json", "jsoo").setSortTarget(SortTarget.VALUE).build());
            assertTrue(work < 25_000, work + " units of work");
        }
    }

    @Test
    void partIsTheSameWhenItIsReadAgainAndAsksForBoundedMemory() {
        try (MvccView view = driver.store.view()) {
            for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
                RangeRequest request = range("k", "l").setSortOrder(order).build();
                var listed = (Outline.Listed<RangeResponse>) ok(view.outline(request, Identity.getDefaultInstance()));
                int parts = 0;
                for (Parts rest = listed.parts(); rest != null; parts++) {
                    assertEquals(ResponseMemory.FULL.result(), rest.read(_ -> ResponseMemory.FULL));
                    Parts.Next next = ok(rest.read(bytes -> bytes < Parts.BYTES + 1_000 ? null : ResponseMemory.FULL));
                    assertEquals(
                            next.part().message(),
                            ok(rest.read(ResponseMemory.UNLIMITED)).part().message());
                    rest = next.rest();
                }
                assertTrue(parts > 3, parts + " parts");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 2_000, KEYS})
    void chunksComeFromOneStateAndMergeToTheRange(long limit) {
        RangeRequest.Builder request = range("k", "l").setLimit(limit);
        RangeResponse expected = driver.get(request);
        RangeResponse.Builder merged = RangeResponse.newBuilder();
        try (MvccView view = driver.store.view()) {
            RangeChunks rest = ok(view.chunks(request.build(), Identity.getDefaultInstance()));
            driver.apply(delete("k", "l"), put("k", ""));
            driver.apply(compact(driver.revision()));
            driver.purge();
            while (rest != null) {
                assertFalse(merged.hasHeader() || merged.getMore() || merged.getCount() > 0);
                RangeChunks.Chunk chunk = rest.read(10_000);
                assertTrue(chunk.outline().size() < 11_000);
                RangeResponse part = whole(chunk.outline());
                assertTrue(part.getKvsCount() > 0);
                merged.mergeFrom(part);
                rest = chunk.rest();
            }
        }
        assertEquals(expected, merged.build());
    }

    @Test
    void largeResponsesOfWritesAreCompletedFromTheHistory() {
        List<V3Command> commands = Stream.<Message.Builder>of(
                        put("a", "x".repeat(50_000)).setPrevKv(true),
                        put("a", "").setPrevKv(true),
                        txn(
                                range("k", "l"),
                                delete("k1", "k3").setPrevKv(true),
                                txn(
                                        range("k", "l").setSortOrder(SortOrder.DESCEND),
                                        put("k9", "new").setPrevKv(true)),
                                range("k", "l").setLimit(1_500)),
                        delete("k", "l").setPrevKv(true),
                        compact(driver.revision() + 4))
                .map(request -> command(request).build())
                .toList();
        long index = driver.store.appliedIndex() + 1;
        Applied expected = filled().store.apply(index, Instant.EPOCH, commands);
        assertEquals(Set.of(2, 3), expected.incomplete());

        Applied applied = driver.store.apply(index, Instant.EPOCH, commands, OMITTING, EventDetail.NONE);
        assertEquals(Set.of(1, 2, 3), applied.incomplete());
        try (MvccView view = driver.store.view()) {
            driver.purge();
            for (int i = 0; i < commands.size(); i++) {
                Message response = ok(applied.results().get(i));
                assertTrue(response.getSerializedSize() < 40_000);
                assertEquals(ok(expected.results().get(i)), whole(view.complete(commands.get(i), response)));
            }
        }
    }

    @Test
    void responseOfAWriteHasNoLimitAtClusterVersion4() {
        driver.fill("big", 33, "x".repeat(1 << 20));
        V3Command delete = command(delete("big", "bih").setPrevKv(true)).build();
        Applied applied = driver.store.apply(
                driver.store.appliedIndex() + 1, Instant.EPOCH, List.of(delete), OMITTING, EventDetail.NONE);
        var response = (DeleteRangeResponse) ok(applied.results().getFirst());
        assertEquals(33, response.getDeleted());
        assertTrue(driver.read(view -> view.complete(delete, response).size()) > 33 << 20);
    }

    private long work(MvccView view, RangeOutlines outlines, RangeRequest request) {
        AtomicLong work = new AtomicLong();
        Keys keys = new Keys(
                new MeteredView(view.tables(), work::addAndGet),
                StoredState.load(view.tables()).totals());
        assertEquals(
                driver.get(request.toBuilder()),
                ok(outlines.outline(keys, request)).whole());
        return work.get();
    }

    private static <A extends Message> A whole(Outline<A> outline) {
        A whole = outline.whole();
        assertEquals(whole.getSerializedSize(), outline.size());
        return whole;
    }

    // Keys are written in no order, some of them twice. Many values are equal, or differ only after a long prefix.
    private static StoreDriver filled() {
        StoreDriver driver = new StoreDriver(new MvccStore(new MemoryBackend()));
        Random random = new Random(1);
        driver.apply(Stream.generate(
                        () -> put("k" + random.nextInt(2 * KEYS), "v".repeat(random.nextInt(100)) + random.nextInt(30)))
                .limit(KEYS * 3L / 2)
                .toArray(Message.Builder[]::new));
        return driver;
    }
}
