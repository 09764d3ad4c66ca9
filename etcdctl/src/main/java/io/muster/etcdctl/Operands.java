package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The positional arguments that a verb accepts. They come from its usage text, so help and checks cannot differ.
///
/// @param names such as `<key>` or `[program]`
record Operands(List<String> names) {
    // etcdctl 2.3.8 ignores all surplus arguments. These occur in scripts, and ignoring them changes no result.
    private static final Set<String> IGNORED = Set.of("--debug", "-debug", "-f");

    static Operands of(String usage) {
        List<String> names = new ArrayList<>();
        for (String word : usage.split(" ", -1)) {
            if (word.startsWith("<") || word.startsWith("[")) {
                names.add(word);
            }
        }
        return new Operands(names);
    }

    /// The position of an optional program, whose options need no `--`; beyond any line if there is none.
    int programAt() {
        int position = names.indexOf("[program]");
        return position < 0 ? Integer.MAX_VALUE : position;
    }

    /// The maximum number of arguments.
    int max() {
        return names.contains("[arguments...]") ? Integer.MAX_VALUE : names.size();
    }

    /// Only a value and a program's arguments may look like options.
    void refuseUnknownFlags(Arguments line) throws BadFlag {
        for (int i = 0; i < line.words().size(); i++) {
            if (line.isUnknownFlag(i)
                    && !(i < max() ? isFreeText(i, line.words().get(i)) : isIgnored(line, i))) {
                throw BadFlag.unknown(line.words().get(i));
            }
        }
    }

    /// @param command the command for the error message
    static void refuseSurplus(Arguments line, int max, String command) throws CommandFailure {
        for (int i = max; i < line.words().size(); i++) {
            if (!isIgnored(line, i)) {
                throw CommandFailure.error(
                        ExitCode.BAD_ARGUMENTS,
                        "unexpected argument '" + line.words().get(i) + "': " + command
                                + (max == 0
                                        ? " takes no arguments"
                                        : " takes at most " + max + "; quote an argument that contains spaces"));
            }
        }
    }

    private boolean isFreeText(int position, String word) {
        String name = names.get(Math.min(position, names.size() - 1));
        boolean value = name.equals("<value>") || name.equals("[value]");
        // a misspelled long option must not overwrite a key
        return (value && !word.matches("(?s)--[a-zA-Z][\\w-]*(=.*)?")) || name.equals("[arguments...]");
    }

    private static boolean isIgnored(Arguments line, int position) {
        return line.isUnknownFlag(position) && IGNORED.contains(line.words().get(position));
    }
}
