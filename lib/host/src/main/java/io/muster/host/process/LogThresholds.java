package io.muster.host.process;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The levels that [LeveledLogs] applies. Setting them loads no logging backend.
final class LogThresholds {
    static final int AS_CONFIGURED = -1;

    private record Levels(int all, Map<String, Integer> byPackage) {}

    private static volatile Levels levels = new Levels(AS_CONFIGURED, Map.of());

    private LogThresholds() {}

    /// @param all the level of packages without their own; null for their configured level
    /// @param byPackage the levels as slf4j's numbers
    static void set(@Nullable LogLevel all, Map<String, Integer> byPackage) {
        levels = new Levels(all == null ? AS_CONFIGURED : all.severityMin(), Map.copyOf(byPackage));
    }

    static int severityMin(String packageName) {
        Levels now = levels;
        return now.byPackage().isEmpty() ? now.all() : now.byPackage().getOrDefault(packageName, now.all());
    }
}
