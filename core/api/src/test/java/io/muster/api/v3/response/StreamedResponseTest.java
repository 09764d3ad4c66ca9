package io.muster.api.v3.response;

import static io.muster.member.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.PartReader;
import io.muster.api.v3.call.V3Reply;
import io.muster.common.admission.Budget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.host.loop.Scheduler;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StreamedResponseTest implements PartReader {
    private static final int VALUE_BYTES = 1_000;
    private static final Outline<RangeResponse> RANGE = NumberedKeys.range(3, VALUE_BYTES);

    // Room for encoding one part.
    private final Budget budget = new Budget("parts", 2 * VALUE_BYTES);
    private final PartMemory memory = new PartMemory(budget, Scheduler.SYSTEM);
    private final AtomicInteger released = new AtomicInteger();

    @Test
    void stalledClientLosesItsPartAndLaterContinuesWhereItWas() {
        try (StreamedResponse stalled = open(RANGE);
                StreamedResponse healthy = open(RANGE)) {
            assertEquals(Optional.empty(), await(stalled.load()));
            ByteString first = stalled.next(100);

            assertEquals(RANGE.whole().toByteString(), readAll(healthy));
            assertFalse(stalled.isLoaded());
            assertEquals(0, budget.used());
            assertEquals(RANGE.whole().toByteString(), first.concat(readAll(stalled)));
        }
        assertEquals(2, released.get());
    }

    @Test
    void loadsWaitInOrderAndAClosedOneLeavesTheQueue() {
        List<StreamedResponse> responses = List.of(open(RANGE), open(RANGE), open(RANGE), open(RANGE));
        var loads = responses.stream().map(StreamedResponse::load).toList();
        assertEquals(
                List.of(true, false, false, false),
                loads.stream().map(CompletableFuture::isDone).toList());

        responses.get(1).close();
        assertEquals(Optional.of(V3Error.CANCELLED), await(loads.get(1)));
        responses.get(0).close();
        assertEquals(Optional.empty(), await(loads.get(2)));
        assertFalse(loads.get(3).isDone());

        responses.forEach(StreamedResponse::close);
        assertEquals(0, budget.used());
        assertEquals(4, released.get());
    }

    @Test
    void partThatExceedsTheWholeBudgetIsSentAlone() {
        Outline<RangeResponse> large = NumberedKeys.range(2, 10 * VALUE_BYTES);
        try (StreamedResponse response = open(large)) {
            assertEquals(large.whole().toByteString(), readAll(response));
            response.rewind();
            assertEquals(large.whole().toByteString(), readAll(response));
        }
        assertEquals(0, budget.used());
    }

    @Test
    void nextPartIsReadAheadWhileMemoryIsPlentiful() {
        Budget plenty = new Budget("parts", 8 * VALUE_BYTES);
        try (StreamedResponse response = open(RANGE, new PartMemory(plenty, Scheduler.SYSTEM))) {
            assertEquals(Optional.empty(), await(response.load()));
            ByteString all = ByteString.EMPTY;
            for (int part = 0; part < 3; part++) {
                all = all.concat(response.next(Integer.MAX_VALUE));
            }
            assertTrue(response.isComplete());
            assertEquals(RANGE.whole().toByteString(), all);
        }
        assertEquals(0, plenty.used());
    }

    @Test
    void stalledClientAlsoLosesThePartThatWasReadAhead() {
        Budget plenty = new Budget("parts", 8 * VALUE_BYTES);
        PartMemory shared = new PartMemory(plenty, Scheduler.SYSTEM);
        Outline<RangeResponse> large = NumberedKeys.range(1, 10 * VALUE_BYTES);
        try (StreamedResponse stalled = open(RANGE, shared);
                StreamedResponse healthy = open(large, shared)) {
            assertEquals(Optional.empty(), await(stalled.load()));
            ByteString first = stalled.next(100);
            assertTrue(plenty.used() > 2 * VALUE_BYTES);

            assertEquals(large.whole().toByteString(), readAll(healthy));
            assertEquals(0, plenty.used());
            assertEquals(RANGE.whole().toByteString(), first.concat(readAll(stalled)));
        }
    }

    @Test
    void failureOfAReadAheadIsReportedWhenTheClientReachesIt() {
        Budget plenty = new Budget("parts", 8 * VALUE_BYTES);
        try (StreamedResponse response =
                open(NumberedKeys.range(3, VALUE_BYTES, 1), new PartMemory(plenty, Scheduler.SYSTEM))) {
            assertEquals(Optional.empty(), await(response.load()));
            assertFalse(response.next(Integer.MAX_VALUE).isEmpty());

            assertEquals(Optional.of(V3Error.CORRUPT), await(response.load()));
        }
        assertEquals(0, plenty.used());
    }

    @Override
    public <T> CompletableFuture<Result<T>> readPart(Supplier<Result<T>> read) {
        return CompletableFuture.completedFuture(read.get());
    }

    private StreamedResponse open(Outline<RangeResponse> outline) {
        return open(outline, memory);
    }

    private StreamedResponse open(Outline<RangeResponse> outline, PartMemory parts) {
        return new StreamedResponse(new V3Reply<>(outline, released::incrementAndGet), Encoding.PROTOBUF, parts, this);
    }

    private static ByteString readAll(StreamedResponse response) {
        ByteString all = ByteString.EMPTY;
        while (!response.isComplete()) {
            if (!response.isLoaded()) {
                assertTrue(await(response.load()).isEmpty());
            }
            all = all.concat(response.next(300));
        }
        return all;
    }
}
