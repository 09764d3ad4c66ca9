package io.muster.common.admission;

import static io.muster.common.admission.Allowance.FREE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AllowanceTest {
    private final Budget budget = new Budget("responses", 8_000);
    private final Allowance allowance = new Allowance(budget);

    @Test
    void optionalBytesLeaveRoomForNecessaryOnes() {
        assertTrue(allowance.growIfPlenty(FREE_BYTES + 5_000));
        assertFalse(allowance.growIfPlenty(1));
        assertEquals(0, budget.refused());
        assertTrue(new Allowance(budget).growIfPlenty(FREE_BYTES));

        assertTrue(allowance.grow(3_000));
        assertEquals(8_000, budget.used());
    }

    @Test
    void rejectionChangesNothing() {
        assertTrue(allowance.grow(FREE_BYTES + 1));
        assertFalse(allowance.grow(8_000));
        assertEquals(1, budget.used());
        assertEquals(1, budget.refused());
    }

    @Test
    void refusalAdvisesARetryOnlyIfThatCanHelp() {
        assertFalse(allowance.grow(FREE_BYTES + 8_001));
        assertTrue(allowance.refusal().contains("a retry cannot help"), allowance.refusal());
        budget.force(1);
        assertFalse(allowance.grow(FREE_BYTES + 8_000));
        assertTrue(allowance.refusal().contains("try again later"), allowance.refusal());
    }

    @Test
    void closedAllowanceTakesNothing() {
        allowance.close();
        assertFalse(allowance.grow(FREE_BYTES + 1));
        assertEquals(0, budget.used());
    }
}
