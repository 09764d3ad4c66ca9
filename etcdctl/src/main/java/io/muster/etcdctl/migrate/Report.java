package io.muster.etcdctl.migrate;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.bytes.Utf8;
import io.muster.etcdctl.v3.Invocation;
import java.util.Collection;
import java.util.stream.Collectors;

/// Parts of the command's messages.
final class Report {
    private static final int NAMES_SHOWN = 5;

    private Report() {}

    static CommandFailure unchanged(String reason) {
        return new CommandFailure(ExitCode.BAD_ARGUMENTS, "Error: " + reason + "\nNo key was changed.");
    }

    static void stopIfInterrupted() throws CommandFailure {
        if (Thread.interrupted()) {
            throw new CommandFailure(
                    Invocation.INTERRUPTED, unchanged("interrupted").lines());
        }
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /// The first few keys.
    static String names(Collection<?> keys) {
        return keys.stream().limit(NAMES_SHOWN).map(Report::name).collect(Collectors.joining(", "))
                + (keys.size() > NAMES_SHOWN ? " and " + (keys.size() - NAMES_SHOWN) + " more" : "");
    }

    /// A key on one line, without control characters for the terminal.
    static String name(Object key) {
        return Utf8.withoutLoneSurrogates(key.toString())
                .codePoints()
                .mapToObj(c -> Character.isISOControl(c) ? "\\x%02x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining());
    }
}
