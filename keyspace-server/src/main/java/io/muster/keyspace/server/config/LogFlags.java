package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.host.process.LogLevel;
import io.muster.host.process.PackageLevels;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The reader of the flags for the log.
record LogFlags(FlagValues values) {
    /// Call last, because the result includes all warnings about flags.
    LogSettings read() {
        PackageLevels.Reading reading = PackageLevels.read(values.text("log-package-levels"));
        reading.warnings().forEach(values::warn);
        PackageLevels levels = reading.levels();
        boolean debug = isDebug();
        LogLevel level =
                switch (levelName()) {
                    case "debug", "info", "" -> null;
                    case "warn", "warning" -> LogLevel.WARNING;
                    default -> LogLevel.ERROR;
                };
        if (!debug && levels.all() == null) {
            levels = new PackageLevels(level, levels.byPackage());
        }
        boolean json = values.isGiven("log-format")
                ? values.text("log-format").equals("json")
                : values.text("logger").equals("zap") || values.dialect().isAtLeast(Dialect.V3_6);
        boolean formatGiven = values.isGiven("log-format") || values.isGiven("logger");
        return new LogSettings(debug, json, formatGiven, levels, outputs(), values.notices(), values.warnings());
    }

    private String levelName() {
        return values.text("log-level").toLowerCase(Locale.ROOT);
    }

    private boolean isDebug() {
        return values.isOn("debug")
                || levelName().equals("debug")
                || (values.dialect() == Dialect.V0_4
                        && Stream.of("v", "vv", "vvv").anyMatch(values::isOn));
    }

    // Under systemd, stderr is the journal.
    private List<String> outputs() {
        return Stream.of(values.text(values.isGiven("log-outputs") ? "log-outputs" : "log-output")
                        .split(",", -1))
                .map(String::strip)
                .map(output ->
                        List.of("", "default", "systemd/journal", "/dev/stderr").contains(output) ? "stderr" : output)
                .map(output -> output.equals("/dev/stdout") ? "stdout" : output)
                .distinct()
                .toList();
    }
}
