package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class QueueCheckTest {
    private final Violations violations = new Violations();
    private final QueueCheck queue = new QueueCheck(violations);

    @Test
    void severalMaySeeAValueAndOneSucceeds() {
        queue.pushed("v");
        queue.seen("v");
        queue.seen("v");
        queue.taken("v", "a");
        queue.judge();
        assertEquals(0, violations.count());
    }

    @Test
    void aLostValueAndASecondTakerAreFound() {
        queue.pushed("v");
        queue.judge();
        queue.taken("w", "a");
        queue.taken("w", "b");
        assertEquals(List.of("pushed, but never taken: v", "taken twice: w by a and by b"), violations.texts());
    }
}
