package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmCheckTest {
    private static final String HALT = """
            2026-12-18 04:00:00.000 ERROR MicroRaftEngine - the member cannot go on
            java.io.IOException: File too large
            \tat java.base/sun.nio.ch.UnixFileDispatcherImpl.write0(Native Method)
            member halted, so that it acknowledges nothing it could lose: File too large""";

    private final Violations violations = new Violations();
    private final ExpectedFailures expectedFailures = new ExpectedFailures();
    private final AlarmCheck alarms = new AlarmCheck(expectedFailures, violations);

    @Test
    void aHaltThatWasOrderedIsFine() {
        expectedFailures.end(1, "File too large");
        alarms.said(1, HALT, "leader-write-error");
        alarms.ended(1, List.of(1), "leader-write-error");
        assertEquals(0, violations.count());
        assertEquals(1, alarms.ordered());
    }

    @Test
    void aHaltOfAnotherMemberIsFound() {
        expectedFailures.end(1, "File too large");
        alarms.said(2, HALT, "leader-write-error");
        alarms.ended(2, List.of(1), "leader-write-error");
        assertEquals(2, violations.count());
        assertTrue(violations.texts().getFirst().startsWith("unordered words of member2"));
        assertTrue(violations.texts().getLast().startsWith("member2 ended by itself with exit code [1]"));
    }

    @Test
    void aHaltForAnotherReasonIsFound() {
        expectedFailures.end(1, "Read-only file system");
        alarms.said(1, HALT, "disk-fails");
        assertEquals(1, violations.count());
    }

    @Test
    void aMemberThatGoesOnThoughItMustHaltIsFound() {
        expectedFailures.end(1, "File too large");
        alarms.ended(1, List.of(), "leader-write-error");
        assertTrue(violations.texts().getFirst().startsWith("member1 went on though leader-write-error must end it"));
    }

    @Test
    void anEndWithoutAWordIsFound() {
        alarms.ended(0, List.of(134), "kill");
        assertEquals(1, violations.count());
    }

    @Test
    void exceptionsOfTheEngineAreFoundAndInformationIsNot() {
        alarms.said(0, "2026-12-18 04:00:00.000 INFO RoleLog - 5 became leader at term 2", "pause");
        alarms.said(0, "2026-12-18 04:00:00.000 WARN OutboundLink - peer link down peer=6 reason=\"reset\"", "pause");
        assertEquals(0, violations.count());
        alarms.said(
                0,
                "2026-12-18 04:00:00.000 ERROR VoteRequestHandler - 5 got a failure in VoteRequestHandler\n"
                        + "java.lang.AssertionError: term",
                "pause");
        assertEquals(1, violations.count());
    }
}
