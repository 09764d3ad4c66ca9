package io.muster.bench.chaos;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The replay of a run's events in order, for each key. Each event contains the previous value, which must be
/// that of the event before. Each rejected write must match the value at its index. After an index without an
/// event, a key is unknown until its next event.
final class EventReplay {
    private final Map<String, NavigableMap<Long, WatchedEvent>> byKey = new HashMap<>();
    private final NavigableMap<Long, Boolean> holes = new TreeMap<>();
    private final Violations violations;

    private EventReplay(Violations violations) {
        this.violations = violations;
    }

    /// Replays all events by index, and checks their previous values.
    static EventReplay of(SortedMap<Long, WatchedEvent> events, Violations violations) {
        EventReplay replay = new EventReplay(violations);
        long next = events.isEmpty() ? 0 : events.firstKey();
        replay.holes.put(next, true);
        for (WatchedEvent event : events.values()) {
            for (; next < event.index(); next++) {
                replay.holes.put(next, true);
            }
            next++;
            replay.before(event.key(), event.index())
                    .filter(before -> !before.isFollowedBy(event))
                    .ifPresent(before -> violations.add(
                            "an event with a wrong previous value:\n  " + before.text() + "\n  " + event.text()));
            replay.byKey.computeIfAbsent(event.key(), _ -> new TreeMap<>()).put(event.index(), event);
        }
        return replay;
    }

    /// Checks rejected writes.
    ///
    /// @return the number of writes whose key was known
    long judge(List<RejectedWrite> refusals) {
        long judged = 0;
        for (RejectedWrite refusal : refusals) {
            Optional<WatchedEvent> before = before(refusal.key(), refusal.at() + 1);
            if (before.isPresent()) {
                judged++;
                if (!isRight(refusal, before.get())) {
                    violations.add("refused for what was not there: " + refusal + "\n  the event before it is "
                            + before.get().text());
                }
            }
        }
        return judged;
    }

    // The last event of a key before an index, if no other change can have followed it.
    private Optional<WatchedEvent> before(String key, long index) {
        NavigableMap<Long, WatchedEvent> own = byKey.get(key);
        Map.Entry<Long, WatchedEvent> last = own == null ? null : own.lowerEntry(index);
        Long hole = holes.lowerKey(index);
        return last == null || (hole != null && hole > last.getKey()) ? Optional.empty() : Optional.of(last.getValue());
    }

    private static boolean isRight(RejectedWrite refusal, WatchedEvent before) {
        return switch (refusal.code()) {
            case RejectedWrite.KEY_NOT_FOUND -> before.isGone();
            case RejectedWrite.NODE_EXISTS -> !before.isGone();
            default ->
                !before.isGone()
                        && (Objects.equals(before.value(), refusal.found())
                                || Long.toString(before.index()).equals(refusal.found()));
        };
    }
}
