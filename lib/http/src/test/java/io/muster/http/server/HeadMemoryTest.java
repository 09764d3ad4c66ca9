package io.muster.http.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.admission.Budget;
import org.junit.jupiter.api.Test;

class HeadMemoryTest {
    @Test
    void mediumHeadsCountOnlyAmongManyConnections() {
        Budget exhausted = new Budget("its limit", 0);
        try (HeadMemory first = new HeadMemory(exhausted, 0);
                HeadMemory late = new HeadMemory(exhausted, Integer.MAX_VALUE)) {
            assertTrue(first.covers(16_000));
            assertTrue(late.covers(2_000));
            assertFalse(late.covers(16_000));
        }
    }
}
