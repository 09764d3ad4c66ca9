package io.muster.member.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class RemovedCallersTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void reportsOnlyAMemberThatKeepsConnecting() {
        RemovedCallers callers = new RemovedCallers();
        callers.called(1, 0);
        callers.called(1, 10 * SECOND);
        for (int second = 5; second <= 10; second++) {
            callers.called(2, second * SECOND);
        }

        assertEquals(List.of(2L), callers.at(11 * SECOND));
        assertEquals(List.of(), callers.at(14 * SECOND));
    }
}
