package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EventReplayTest {
    private final Violations violations = new Violations();

    @Test
    void eventsThatFollowFromEachOtherAreFine() throws IOException {
        EventReplay.of(
                events(event("set", 5, 0), event("compareAndSwap", 6, 5), event("delete", 7, 6), event("set", 8, 0)),
                violations);
        assertEquals(0, violations.count());
    }

    @Test
    void anEventThatFoundAnOlderOneIsFound() throws IOException {
        EventReplay.of(events(event("set", 5, 0), event("set", 6, 5), event("set", 7, 5)), violations);
        assertTrue(violations.texts().getFirst().startsWith("an event with a wrong previous value"));
    }

    @Test
    void aKeyThatOutlivedItsDeleteIsFound() throws IOException {
        EventReplay.of(events(event("set", 5, 0), event("delete", 6, 5), event("set", 7, 5)), violations);
        assertEquals(1, violations.count());
    }

    @Test
    void behindAnIndexWithoutAnEventNothingIsKnown() throws IOException {
        EventReplay.of(events(event("set", 5, 0), event("set", 7, 6)), violations);
        assertEquals(0, violations.count());
    }

    @Test
    void refusalsMustHaveFoundWhatThereWas() throws IOException {
        EventReplay replay =
                EventReplay.of(events(event("set", 5, 0), event("delete", 6, 5), event("set", 7, 0)), violations);
        assertEquals(
                5,
                replay.judge(List.of(
                        new RejectedWrite("/k", 5, RejectedWrite.COMPARE_FAILED, "v5"),
                        new RejectedWrite("/k", 5, RejectedWrite.COMPARE_FAILED, "5"),
                        new RejectedWrite("/k", 5, RejectedWrite.NODE_EXISTS, ""),
                        new RejectedWrite("/k", 6, RejectedWrite.KEY_NOT_FOUND, ""),
                        new RejectedWrite("/k", 7, RejectedWrite.NODE_EXISTS, ""))));
        assertEquals(0, violations.count());
        replay.judge(List.of(
                new RejectedWrite("/k", 7, RejectedWrite.COMPARE_FAILED, "v5"),
                new RejectedWrite("/k", 6, RejectedWrite.NODE_EXISTS, ""),
                new RejectedWrite("/k", 5, RejectedWrite.KEY_NOT_FOUND, "")));
        assertEquals(3, violations.count());
    }

    @Test
    void oneRequestWithTwoEffectsIsFound() throws IOException {
        WatchedEvent again =
                WatchedEvent.parse("{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"value\":\"v5\",\"modifiedIndex\":6},"
                        + "\"prevNode\":{\"key\":\"/k\",\"value\":\"v5\",\"modifiedIndex\":5}}");
        OnceCheck.of(List.of(event("set", 5, 0), event("set", 7, 0)), violations);
        assertEquals(0, violations.count());
        OnceCheck.of(List.of(event("set", 5, 0), again), violations);
        assertTrue(violations.texts().getFirst().startsWith("one request, two effects"));
    }

    private static SortedMap<Long, WatchedEvent> events(WatchedEvent... events) {
        SortedMap<Long, WatchedEvent> byIndex = new TreeMap<>();
        for (WatchedEvent event : events) {
            byIndex.put(event.index(), event);
        }
        return byIndex;
    }

    private static WatchedEvent event(String action, long index, long previous) throws IOException {
        String value = action.equals("delete") ? "" : "\"value\":\"v" + index + "\",";
        String before = previous == 0 ? "" : ",\"prevNode\":{\"key\":\"/k\",\"modifiedIndex\":" + previous + "}";
        return WatchedEvent.parse("{\"action\":\"" + action + "\",\"node\":{\"key\":\"/k\"," + value
                + "\"modifiedIndex\":" + index + "}" + before + "}");
    }
}
