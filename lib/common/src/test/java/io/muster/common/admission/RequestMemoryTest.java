package io.muster.common.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final int MB = 1 << 20;
    private static final int PATIENCE_TICKS = 120;

    private final Budget budget = new Budget("its limit", 8 * MB);
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final RequestMemory memory =
            new RequestMemory(budget, 4, budget.most(), RequestMemory.TICK.multipliedBy(PATIENCE_TICKS), timers::add);

    private record Request(RequestMemory.Claim claim, CompletableFuture<Optional<Shortage>> turn) {
        boolean isGranted() {
            return turn.isDone() && turn.join().isEmpty();
        }
    }

    @Test
    void largeRequestsWaitInOrderAndSmallOnesOvertakeThem() {
        List<Request> large = requests(5, 3 * MB);
        assertEquals(3, memory.waiting());
        assertTrue(request(20_000).isGranted());

        large.get(2).claim().close();
        large.get(0).claim().close();
        assertTrue(large.get(3).isGranted());
        assertEquals(1, memory.waiting());
        assertEquals(0, budget.refused());
    }

    @Test
    void smallRequestsDoNotStarveALargeOne() {
        List<Request> small = requests(200, RequestMemory.SMALL_BYTES);
        Request large = request(7 * MB);
        small.subList(0, 64).forEach(request -> request.claim().close());
        assertTrue(large.isGranted());
    }

    @Test
    void oversizedRequestsTakeTurnsBesideSmallOnes() {
        var roomy = new RequestMemory(budget, 4, 16 * MB, Duration.ofSeconds(30), timers::add);
        Function<Integer, Request> ask = bytes -> {
            RequestMemory.Claim claim = roomy.claim();
            return new Request(claim, claim.resize(bytes));
        };
        Request before = ask.apply(20_000);
        Request first = ask.apply(12 * MB);
        Request second = ask.apply(16 * MB);
        Request beside = ask.apply(20_000);
        assertTrue(first.isGranted() && beside.isGranted());
        for (Request parsed : List.of(before, beside)) {
            assertTrue(new Request(parsed.claim(), parsed.claim().resize(MB)).isGranted());
        }
        assertTrue(new Request(first.claim(), first.claim().resize(13 * MB)).isGranted());
        Request beyondItsPart = ask.apply(20_000);
        assertEquals(2, roomy.waiting());
        assertFalse(ask.apply(16 * MB + 1).turn().join().orElseThrow().temporary());

        first.claim().close();
        assertTrue(second.isGranted());
        Stream.of(before, second, beside, beyondItsPart)
                .forEach(request -> request.claim().close());
        assertEquals(0, budget.used());
    }

    @Test
    void holdersThatAllNeedMoreTakeTurns() {
        List<Request> grown = requests(3, 2 * MB).stream()
                .map(request -> new Request(request.claim(), request.claim().resize(8 * MB)))
                .toList();
        for (Request request : grown) {
            assertTrue(request.isGranted());
            assertTrue(budget.used() <= 12 * MB);
            request.claim().close();
        }
        assertEquals(0, budget.used());
    }

    @Test
    void manyStalledClientsDelayANewRequestOnlyOnce() {
        for (Request stalled : requests(100, MB)) {
            var _ = stalled.turn()
                    .thenRun(() -> stalled.claim().arriving(_ -> stalled.claim().close()));
        }
        Request honest = request(MB);
        tick(RequestMemory.SLOW_TICKS - 1);
        assertFalse(honest.isGranted());
        tick(1);
        assertTrue(honest.isGranted());
    }

    @Test
    void clientsThatKeepSendingKeepTheirMemory() {
        List<Request> sending = requests(6, MB);
        sending.forEach(request -> request.claim().arriving(_ -> request.claim().close()));
        Request waiting = request(MB);
        for (int i = 0; i < 3; i++) {
            tick(RequestMemory.SLOW_TICKS - 1);
            sending.forEach(request -> request.claim().received(RequestMemory.PROGRESS_BYTES));
        }
        assertFalse(waiting.turn().isDone());

        // Half of them may also be slow.
        tick(RequestMemory.SLOW_TICKS);
        assertTrue(waiting.isGranted());
        assertEquals(4 * MB, budget.used());
    }

    @Test
    void completeRequestsAreNotSlow() {
        for (Request complete : requests(6, MB)) {
            complete.claim().arriving(_ -> complete.claim().close());
            complete.claim().arrived();
        }
        Request waiting = request(MB);
        tick(3 * RequestMemory.SLOW_TICKS);
        assertFalse(waiting.turn().isDone());
        assertEquals(6 * MB, budget.used());
    }

    @Test
    void rejectionsSayWhetherARetryCanHelp() {
        Shortage never = request(9 * MB).turn().join().orElseThrow();
        assertFalse(never.temporary());
        assertTrue(never.text().contains("a retry cannot help"), never.text());

        Request behindAHolder = requests(2, 5 * MB).getLast();
        tick(PATIENCE_TICKS - 1);
        assertFalse(behindAHolder.turn().isDone());
        tick(1);
        assertEquals(
                Optional.of(new Shortage(budget.refusal(), true)),
                behindAHolder.turn().getNow(Optional.empty()));
        assertTrue(timers.isEmpty());
    }

    @Test
    void connectionsTakeTurns() {
        Object busy = new Object();
        List<Request> flood = Stream.generate(() -> memory.claim(busy))
                .map(claim -> new Request(claim, claim.resize(3 * MB)))
                .limit(100)
                .toList();
        Request other = request(3 * MB);

        flood.get(0).claim().close();
        assertTrue(flood.get(2).isGranted());
        flood.get(1).claim().close();
        assertTrue(other.isGranted());
        other.claim().close();
        assertTrue(flood.get(3).isGranted());
        assertEquals(96, memory.waiting());
    }

    @Test
    void withoutPatienceNothingWaits() {
        RequestMemory strict = new RequestMemory(budget, 4, budget.most(), Duration.ZERO);
        assertEquals(Optional.empty(), strict.claim().resize(5 * MB).join());
        assertTrue(strict.claim().resize(5 * MB).getNow(Optional.empty()).isPresent());
    }

    private Request request(long bytes) {
        RequestMemory.Claim claim = memory.claim();
        return new Request(claim, claim.resize(bytes));
    }

    private List<Request> requests(int count, long bytes) {
        return Stream.generate(() -> request(bytes)).limit(count).toList();
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            timers.remove().run();
        }
    }
}
