package io.muster.bench.chaos;

import java.util.List;
import java.util.regex.Pattern;

/// The check of members' complaints and exits. Each is a violation unless an active fault causes it.
final class AlarmCheck {
    // Messages of the JVM, of uncaught exceptions and at the end of a member have no level.
    private static final Pattern ALARM = Pattern.compile("(?s)\\S+ \\S+ ERROR .*|.*(member halted|Exception in thread"
            + "|got a failure in|AssertionError|OutOfMemoryError|A fatal error has been detected).*");
    private static final int LINES_SHOWN = 12;

    private final ExpectedFailures expectedFailures;
    private final Violations violations;
    private int ordered;

    AlarmCheck(ExpectedFailures expectedFailures, Violations violations) {
        this.expectedFailures = expectedFailures;
        this.violations = violations;
    }

    /// Checks an entry of a member's log.
    ///
    /// @param during the active faults
    void said(int member, String entry, String during) {
        if (!ALARM.matcher(entry).matches()) {
            return;
        }
        if (expectedFailures.maySay(member, entry)) {
            ordered++;
            return;
        }
        String shown = String.join("\n  ", entry.lines().limit(LINES_SHOWN).toList());
        violations.add("unordered words of " + ChaosMember.name(member) + " during " + during + ":\n  " + shown);
    }

    /// Checks the exit codes of a member's processes that ended by themselves since the last call.
    void ended(int member, List<Integer> exitCodes, String during) {
        boolean isOrdered = expectedFailures.ends().contains(member);
        if (isOrdered && exitCodes.isEmpty()) {
            violations.add(ChaosMember.name(member) + " went on though " + during + " must end it");
        }
        if (!isOrdered && !exitCodes.isEmpty()) {
            violations.add(ChaosMember.name(member) + " ended by itself with exit code " + exitCodes + " during "
                    + during + ", which does not cause this");
        }
    }

    /// The number of expected complaints.
    int ordered() {
        return ordered;
    }
}
