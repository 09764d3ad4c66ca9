package io.muster.member.peer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// When the links of other members ended. Frequent losses show a restart loop.
final class LinkLosses {
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int KEPT = 100;

    // Newest first.
    private final Map<Long, List<Long>> losses = new ConcurrentHashMap<>();

    void lost(long member, long nanoTime) {
        losses.values().removeIf(times -> nanoTime - times.getFirst() > WINDOW_NANOS);
        losses.merge(member, List.of(nanoTime), (before, now) -> Stream.concat(now.stream(), before.stream())
                .limit(KEPT)
                .toList());
    }

    int recent(long member, long nanoTime) {
        return (int) losses.getOrDefault(member, List.of()).stream()
                .filter(time -> nanoTime - time <= WINDOW_NANOS)
                .count();
    }
}
