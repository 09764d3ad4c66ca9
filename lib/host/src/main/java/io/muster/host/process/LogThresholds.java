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

    /// The level of the nearest enclosing package that has one.
    static int severityMin(String packageName) {
        Levels now = levels;
        int end = now.byPackage().isEmpty() ? 0 : packageName.length();
        for (; end > 0; end = packageName.lastIndexOf('.', end - 1)) {
            Integer level = now.byPackage().get(packageName.substring(0, end));
            if (level != null) {
                return level;
            }
        }
        return now.all();
    }
}
