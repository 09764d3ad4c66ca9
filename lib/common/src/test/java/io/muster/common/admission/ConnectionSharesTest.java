package io.muster.common.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConnectionSharesTest {
    private final Budget budget = new Budget("its limit", 1200);

    @Test
    void aConnectionGetsThreeQuartersUntilItReleasesUnits() {
        ConnectionShares busy = ConnectionShares.create();

        assertEquals(900, fill(busy.of(budget)));
        assertEquals(900, budget.used());
        assertEquals(1, budget.refused());
        assertTrue(budget.refusal().contains("its limit, apart from the room that it keeps for other connections"));

        busy.of(budget).leave(100);
        assertEquals(100, fill(busy.of(budget)));
        assertEquals(300, fill(ConnectionShares.NONE.of(budget)));
        assertFalse(budget.refusal().contains("other connections"), budget.refusal());
    }

    @Test
    void severalBusyConnectionsLeaveRoomForAnother() {
        List<Budget> busy = Stream.generate(this::share).limit(8).toList();
        for (int round = 0; round < budget.most(); round++) {
            busy.forEach(Budget::enter);
        }

        assertFalse(busy.getFirst().enter());
        assertTrue(fill(share()) > 30, budget::refusal);
    }

    @Test
    void aConnectionLeavesRoomInThePoolToo() {
        Budget pool = new Budget("its pool", 1200);
        Budget watches = new Budget("its watches", 1000, new MemoryPool.Draw(pool, 4, 0));

        assertEquals(225, fill(ConnectionShares.create().of(watches)));
        assertTrue(watches.refusal().contains("its pool"), watches.refusal());
        assertTrue(ConnectionShares.create().of(watches).enter());
    }

    @Test
    void aRequestThatIsAloneOnItsConnectionMayTakeAll() {
        Budget share = share();
        try (Reservation request = share.reserve()) {
            assertTrue(request.grow(1000) && request.grow(200));
        }
        try (Reservation first = share.reserve();
                Reservation second = share.reserve()) {
            assertTrue(first.grow(900));
            assertFalse(second.grow(1));
        }
        assertEquals(0, budget.used());
    }

    @Test
    void whatAConnectionHoldsBeyondTheLimitCountsAgainstItsShare() {
        Budget share = share();
        share.force(900);

        assertFalse(share.enter());
        assertTrue(share().enter());
    }

    @Test
    void aBusyConnectionLeavesPlentyForTheResponsesOfOthers() {
        Budget responses = new Budget("its responses", 32 << 20);
        Budget busy = ConnectionShares.create().of(responses);
        long granted = Stream.generate(() -> new Allowance(busy))
                .takeWhile(call -> call.growIfPlenty(100_000))
                .count();

        assertTrue(granted > 100, granted + " responses");
        assertTrue(new Allowance(ConnectionShares.create().of(responses)).growIfPlenty(2 << 20));
    }

    private Budget share() {
        return ConnectionShares.create().of(budget);
    }

    private static long fill(Budget share) {
        long taken = 0;
        while (share.enter()) {
            taken++;
        }
        return taken;
    }
}
