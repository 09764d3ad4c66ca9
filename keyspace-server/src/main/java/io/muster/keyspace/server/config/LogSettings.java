package io.muster.keyspace.server.config;

import io.muster.host.process.PackageLevels;
import java.util.List;

/// The settings of the log, and its first lines.
///
/// @param json whether each line is an object
/// @param formatGiven whether a flag has chosen the format, which otherwise may follow the cluster's mode
/// @param levels the levels of single packages
/// @param outputs `stderr`, `stdout` or files
/// @param notices the used variables
/// @param warnings flags without effect, and unknown variables
public record LogSettings(
        boolean debug,
        boolean json,
        boolean formatGiven,
        PackageLevels levels,
        List<String> outputs,
        List<String> notices,
        List<String> warnings) {
    public LogSettings {
        outputs = List.copyOf(outputs);
        notices = List.copyOf(notices);
        warnings = List.copyOf(warnings);
    }
}
