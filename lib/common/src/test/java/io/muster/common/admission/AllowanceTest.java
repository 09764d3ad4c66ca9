package io.muster.common.admission;

import static io.muster.common.admission.Allowance.FREE_BYTES;
import static io.muster.common.admission.Allowance.LARGE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class AllowanceTest {
    private final Budget ordinary = new Budget("ordinary", LARGE_BYTES);
    private final Budget large = new Budget("large", 3L * LARGE_BYTES);
    private final Allowance allowance = new Allowance(ordinary, large);

    @Test
    void largeCallMovesToItsOwnBudgetUntilItIsEmpty() {
        assertTrue(allowance.grow(LARGE_BYTES));
        assertEquals(LARGE_BYTES - FREE_BYTES, ordinary.used());

        assertTrue(allowance.cover(2L * LARGE_BYTES));
        assertEquals(0, ordinary.used());
        assertEquals(2L * LARGE_BYTES - FREE_BYTES, large.used());

        allowance.shrink(2L * LARGE_BYTES);
        assertTrue(allowance.grow(FREE_BYTES + 1));
        assertEquals(1, ordinary.used());
        assertEquals(0, large.used());
    }

    @Test
    void rejectionChangesNothingAndNamesTheBudget() {
        assertTrue(allowance.grow(FREE_BYTES + 1));

        assertFalse(allowance.grow(4L * LARGE_BYTES));

        assertEquals(large.refusal(), allowance.refusal());
        assertEquals(1, ordinary.used());
        assertEquals(0, large.used());
    }

    @Test
    void closedAllowanceTakesNothing() {
        allowance.close();

        assertFalse(allowance.grow(2L * LARGE_BYTES));
        assertEquals(0, large.used());
    }
}
