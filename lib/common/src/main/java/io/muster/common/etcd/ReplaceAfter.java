package io.muster.common.etcd;

import io.muster.common.flags.Durations;
import java.time.Duration;
import java.util.Optional;

/// The rules for `--join-replace-after`, which a member and the validation of user-data share.
public final class ReplaceAfter {
    // A member must survive a restart of its process.
    private static final Duration MIN = Duration.ofSeconds(10);

    /// A fault of the setting.
    ///
    /// @param problem follows the setting's name
    public record Fault(String problem, String remedy) {}

    private ReplaceAfter() {}

    /// Zero for never, and for a value with a [#fault].
    public static Duration parse(String text) {
        return Durations.parse(text, Durations.GO_MAX).orElse(Duration.ZERO);
    }

    /// Checks a value.
    ///
    /// @param joins whether `--join` is set
    public static Optional<Fault> fault(String text, boolean joins) {
        if (text.matches("(0[a-z]*)?")) {
            return Optional.empty();
        }
        if (parse(text).compareTo(MIN) < 0) {
            return Optional.of(new Fault("is out of range", "use 10s or more, and longer than a reboot"));
        }
        return joins ? Optional.empty() : Optional.of(new Fault("needs join", "set join to auto"));
    }
}
