package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class LifetimeCheckTest {
    private static final Duration AT_ONCE = Duration.ZERO;
    private static final String HELD = "{\"nodes\":[{\"key\":\"/chaos/ttl/k\",\"modifiedIndex\":5,\"ttl\":3595}]}";

    private final long now = System.nanoTime();
    private final Violations violations = new Violations();
    private final WrongClocks clocks = new WrongClocks();
    private final LifetimeCheck lifetimes = new LifetimeCheck(clocks, violations);

    @Test
    void keysThatExpireInTimeAreFine() {
        lifetimes.granted(lease(5, 10, 2));
        lifetimes.checkExpired(holding("{}"), Duration.ZERO, AT_ONCE);
        assertEquals(0, violations.count());
        assertEquals(1, lifetimes.judged());
    }

    @Test
    void keyThatStaysOnOneMemberIsFoundOnce() {
        lifetimes.granted(lease(5, 10, 2));
        lifetimes.checkExpired(holding(HELD), Duration.ZERO, AT_ONCE);
        lifetimes.checkExpired(holding(HELD), Duration.ZERO, AT_ONCE);
        assertEquals(1, violations.count());
        assertTrue(violations.texts().getFirst().startsWith("keys outlive their time on b"));
    }

    @Test
    void keysWithTimeLeftOrANewValueMayStay() {
        lifetimes.granted(lease(5, 10, 20));
        lifetimes.granted(lease(4, 10, 2));
        lifetimes.checkExpired(holding(HELD), Duration.ZERO, AT_ONCE);
        assertEquals(0, violations.count());
    }

    @Test
    void aWrongClockIsNoReasonToStayOnceItIsRight() {
        clocks.begin();
        lifetimes.granted(lease(5, 10, 2));
        clocks.end();
        lifetimes.checkExpired(holding(HELD), Duration.ZERO, AT_ONCE);
        assertEquals(1, violations.count());
    }

    @Test
    void keyThatExpiresEarlyIsFound() {
        lifetimes.granted(lease(5, 10, 1_000));
        lifetimes.granted(lease(6, 10, 10));
        lifetimes.expired(5);
        lifetimes.expired(6);
        lifetimes.checkEarly();
        assertEquals(1, violations.count());
        assertTrue(violations.texts().getFirst().startsWith("gone PT16M"), violations.texts()::toString);
    }

    @Test
    void keyThatExpiresEarlyByAWrongClockIsFine() {
        lifetimes.granted(lease(5, 10, 1_000));
        clocks.begin();
        lifetimes.expired(5);
        clocks.end();
        lifetimes.checkEarly();
        assertEquals(0, violations.count());
    }

    private Lease lease(long index, int secondsAgo, int ttlSeconds) {
        long set = now - Duration.ofSeconds(secondsAgo).toNanos();
        return new Lease("/chaos/ttl/k", index, Duration.ofSeconds(ttlSeconds), set, set);
    }

    private static Map<String, Callable<JsonNode>> holding(String tree) {
        ObjectMapper json = new ObjectMapper();
        return Map.of("a", () -> json.readTree("{}"), "b", () -> json.readTree(tree));
    }
}
