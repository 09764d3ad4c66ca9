package io.muster.member.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Removed members that keep connecting. One normally stops at the first refusal, so these may form another cluster.
final class RemovedCallers {
    private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MIN_SPAN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Calls(long first, long last) {}

    private final Map<Long, Calls> callers = new ConcurrentHashMap<>();

    void called(long member, long nanoTime) {
        callers.merge(
                member,
                new Calls(nanoTime, nanoTime),
                (before, now) -> nanoTime - before.last() > MAX_GAP_NANOS ? now : new Calls(before.first(), nanoTime));
    }

    List<Long> at(long nanoTime) {
        callers.values().removeIf(calls -> nanoTime - calls.last() > MAX_GAP_NANOS);
        return callers.entrySet().stream()
                .filter(caller -> caller.getValue().last() - caller.getValue().first() >= MIN_SPAN_NANOS)
                .map(Map.Entry::getKey)
                .toList();
    }
}
