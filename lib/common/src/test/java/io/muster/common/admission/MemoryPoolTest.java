package io.muster.common.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.os.HeapShare;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
    private static final long HEAP = 256 << 20;

    private final MemoryPool pool = new MemoryPool(HEAP);
    private final Budget connections = budget(HeapShare.GRPC_CONNECTIONS, pool.lasting(1));
    private final Budget watches = budget(HeapShare.V3_WATCHES, pool.lasting(1024));
    private final Budget leases = budget(HeapShare.LEASE_TIMERS, pool.lasting(200));
    private final Budget calls = budget(HeapShare.V3_CALLS, pool.calls());
    private final Budget bodies = new Budget("bodies", HeapShare.REQUEST_BODIES.of(HEAP), pool.urgentWork(5));
    private final Budget parts = budget(HeapShare.V3_RESPONSE_PARTS, pool.work(1));
    private final Budget responses = budget(HeapShare.RESPONSES, pool.responses());

    @Test
    void topLevelSharesAddUpToLessThanTheHeap() {
        for (long heap = 60 << 20; heap < 1L << 40; heap += heap / 7) {
            long size = heap;
            long sum = Arrays.stream(HeapShare.values())
                    .mapToLong(share -> timesAtTopLevel(share) * share.of(size))
                    .sum();
            assertTrue(sum < heap, sum + " of " + heap);
        }
    }

    @Test
    void eachUseAloneReachesItsLimit() {
        for (Budget use : List.of(connections, watches, leases, calls, bodies, parts, responses)) {
            assertTrue(use.enter(use.most()), use.refusal());
            use.leave(use.most());
        }
        assertEquals(0, pool.all().used());
    }

    @Test
    void lastingUsesLeaveRoomForRequestsResponsesAndShortCalls() {
        List.of(watches, leases, connections, parts).forEach(MemoryPoolTest::fill);
        assertFalse(connections.enter(8 << 10));
        assertTrue(connections.refusal().contains("connections, calls, watches and leases"), connections.refusal());

        assertTrue(fill(bodies) >= 1_500_000);
        assertTrue(fill(responses) >= HEAP / 32);
        assertTrue(fill(calls) >= HEAP / 81);
        assertTrue(pool.all().used() <= HeapShare.CLIENTS.of(HEAP));
    }

    // No default, so that a new share must be classified.
    private static int timesAtTopLevel(HeapShare share) {
        return switch (share) {
            case CLIENTS, FIRST_HEADERS, V3_SORTS, RECENT_KEYS, QUEUED_WRITES, PEER_FRAMES, APPLIED_ENTRIES -> 1;
            case V3_WATCH_RESPONSES, UNAPPLIED_ENTRIES -> 2;
            case LASTING,
                    REQUEST_BODY,
                    REQUEST_BODIES,
                    SINGLE_V3_WRITE,
                    SINGLE_V3_BODY,
                    WAITING_INPUT,
                    LARGE_HEADERS,
                    RESPONSES -> 0;
            case V3_RESPONSE_PARTS, GRPC_CONNECTIONS, V3_CALLS, V3_WATCHES, LEASE_TIMERS, LEASE_KEEPALIVES -> 0;
            case ARRIVING_REQUESTS, INCOMING_SNAPSHOT, WAL_SEGMENT, BBOLT_READ -> 0;
            case DISCOVERY_CONNECTIONS, DISCOVERY_CALLS, DISCOVERY_TOKENS -> 0;
        };
    }

    private static Budget budget(HeapShare share, MemoryPool.Draw draw) {
        return new Budget(share.name(), share.of(HEAP) / draw.unitBytes(), draw);
    }

    private static long fill(Budget budget) {
        for (long step = Long.highestOneBit(budget.most()); step > 0; step /= 2) {
            var _ = budget.enter(step);
        }
        return budget.used();
    }
}
