package io.muster.mvcc;

import static io.muster.mvcc.StoreAssertions.assertBelow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.kv.RequestCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares two stores with a model. One purges at once. The other purges rarely, writes entries in parts and crashes.
@Tag("integration")
class StoreModelTest {
    private static final Identity ANYBODY = Identity.getDefaultInstance();
    private static final int TINY_HEAP = 1500;

    private final NaiveStore model = new NaiveStore();
    private final List<List<V3Command>> log = new ArrayList<>();
    private final MemoryBackend steadyBackend = new MemoryBackend();
    private final StoreDriver steady = new StoreDriver(new MvccStore(steadyBackend));
    private MemoryBackend crashingBackend = new MemoryBackend();
    private MvccStore crashing = new MvccStore(crashingBackend, TINY_HEAP);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void storesAgreeWithTheModel(long seed) {
        var random = new Random(seed);
        var requests = new RandomRequests(random, model);
        for (int i = 0; i < 500; i++) {
            append(Stream.generate(() -> KvRequests.command(requests.command()).build())
                    .limit(random.nextInt(4))
                    .toList());
            steady.purge();
            disturb(random);
            try (MvccView first = steady.store.view();
                    MvccView second = crashing.view()) {
                compareReads(first, requests);
                compareReads(second, requests);
                assertEquals(numbers(first.state()), numbers(second.state()));
                assertEquals(model.size(), first.state().keys());
                long revision = requests.revision();
                assertEquals(first.hashKv(revision), second.hashKv(revision));
                assertEquals(first.hash(), second.hash());
            }
        }
        assertEquals(0, steadyBackend.openReaders() + crashingBackend.openReaders());
        assertTrue(model.compacted > 100);

        steady.apply(KvRequests.delete("\0", "\0"), KvRequests.put("last", ""));
        steady.apply(KvRequests.compact(steady.revision()));
        steady.purge();
        assertBelow(600, steadyBackend.diskBytes());
        assertBelow(400, steady.store.state().logicalBytes());
    }

    @Test
    void theCacheServesEachStateItsOwnRows() {
        var random = new Random(4);
        var requests = new RandomRequests(random, model);
        int cached = 0;
        for (int i = 0; i < 500; i++) {
            List<RangeRequest> reads = Stream.generate(
                            () -> requests.range().clearRangeEnd().build())
                    .limit(8)
                    .toList();
            var earlier = reads.stream().map(model::read).toList();
            try (MvccView old = crashing.view()) {
                append(List.of(KvRequests.command(requests.command()).build()));
                assertEquals(
                        earlier,
                        reads.stream()
                                .map(read -> old.range(read, ANYBODY, ResponseMemory.UNLIMITED))
                                .toList());
            }
            for (RangeRequest read : reads) {
                Result<RangeResponse> known = crashing.cachedRange(read, ANYBODY);
                if (known != null) {
                    assertEquals(model.read(read), known, read::toString);
                    cached++;
                }
            }
            disturb(random);
        }
        assertTrue(cached > 400 && cached < 4000, cached + " of 4000 reads were cached");
    }

    private void append(List<V3Command> commands) {
        log.add(commands);
        long next = model.revision() + 1;
        List<Result<Message>> results = commands.stream().map(model::apply).toList();
        var expected = new Applied(results, model.since(next), Set.of());
        assertEquals(expected, steady.store.apply(log.size(), Instant.EPOCH, commands), commands::toString);
        try (MvccView view = steady.store.view()) {
            for (int i = 0; i < commands.size(); i++) {
                V3Command command = commands.get(i);
                Result<Message> result = results.get(i);
                assertEquals(
                        result, result.map(response -> whole(view.complete(command, response))), command::toString);
            }
        }
        assertEquals(expected, crashing.apply(log.size(), Instant.EPOCH, commands));
    }

    // etcd issues 13766 and 14685: an entry was skipped or applied twice after a crash.
    private void disturb(Random random) {
        if (random.nextInt(30) == 0) {
            crashing.purge();
        }
        if (random.nextInt(20) == 0) {
            crashingBackend.flush();
        }
        if (random.nextInt(10) == 0) {
            crashingBackend = crashingBackend.crash(random.nextInt(crashingBackend.unflushedWrites() + 1));
            crashing = new MvccStore(crashingBackend, TINY_HEAP);
            for (int index = (int) crashing.appliedIndex(); index < log.size(); index++) {
                crashing.apply(index + 1L, Instant.EPOCH, log.get(index));
            }
        }
    }

    private static <A extends Message> A whole(Outline<A> outline) {
        A whole = outline.whole();
        assertEquals(whole.getSerializedSize(), outline.size());
        return whole;
    }

    private void compareReads(MvccView view, RandomRequests requests) {
        for (int i = 0; i < 4; i++) {
            RangeRequest range = requests.range().build();
            assertEquals(model.read(range), view.range(range, ANYBODY, ResponseMemory.UNLIMITED), range::toString);
            assertEquals(model.read(range), view.outline(range, ANYBODY).map(StoreModelTest::whole), range::toString);
        }
        TxnRequest.Builder txn = requests.txn(0);
        if (RequestCheck.isReadOnly(txn.build())) {
            assertEquals(
                    model.apply(KvRequests.command(txn).build()),
                    view.read(txn.build(), ANYBODY, ResponseMemory.UNLIMITED));
            assertEquals(
                    view.read(txn.build(), ANYBODY, ResponseMemory.UNLIMITED),
                    view.outline(txn.build(), ANYBODY).map(StoreModelTest::whole));
        }
        RangeRequest.Builder watched = requests.range();
        compareEvents(
                view,
                KeyRange.of(watched.getKey(), watched.getRangeEnd()),
                requests.revision(),
                !watched.getKeysOnly());
    }

    private void compareEvents(MvccView view, KeyRange range, long from, boolean prevKv) {
        if (from < model.compacted) {
            assertThrows(IllegalArgumentException.class, () -> view.events(from, 0));
            return;
        }
        assertEquals(model.events(range, from, prevKv), StoredRevisions.read(view, range, Math.max(from, 1), prevKv));
    }

    private static List<Long> numbers(MvccState state) {
        return List.of(
                state.appliedIndex(),
                state.revision(),
                state.compactRevision(),
                state.keys(),
                state.logicalBytes(),
                state.digest());
    }
}
