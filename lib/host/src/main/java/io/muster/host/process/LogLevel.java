package io.muster.host.process;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.slf4j.spi.LocationAwareLogger;

/// The level of the log, under etcd's names. It can be changed at run time.
public enum LogLevel {
    CRITICAL(LocationAwareLogger.ERROR_INT),
    ERROR(LocationAwareLogger.ERROR_INT),
    WARNING(LocationAwareLogger.WARN_INT),
    NOTICE(LocationAwareLogger.WARN_INT),
    INFO(LocationAwareLogger.INFO_INT),
    DEBUG(LocationAwareLogger.DEBUG_INT),
    TRACE(LocationAwareLogger.TRACE_INT);

    private final int severityMin;

    LogLevel(int severityMin) {
        this.severityMin = severityMin;
    }

    /// The level with this name or initial, in upper or lower case.
    public static Optional<LogLevel> named(String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        return Arrays.stream(values())
                .filter(level -> level.name().equals(upper)
                        || level.name().substring(0, 1).equals(upper))
                .findFirst();
    }

    /// The level as slf4j's number.
    int severityMin() {
        return severityMin;
    }

    /// Sets the level of the whole process.
    public void apply() {
        LogThresholds.set(this, Map.of());
    }
}
