package io.muster.etcdctl.v3;

import io.muster.common.flags.Flag;
import java.util.List;
import java.util.stream.Collectors;

/// The help texts: for the program, for a group of commands, and for one command.
final class V3Help {
    private V3Help() {}

    /// @param path the command's full name; empty for the program
    static String of(String program, String path, V3Command command, List<Flag> globals) {
        StringBuilder text = new StringBuilder(path.isEmpty() ? "" : program + " " + path + ": ");
        text.append(command.summary()).append("\n\nUsage:\n   ");
        text.append((program + " [options] " + path).strip());
        switch (command) {
            case V3Command.Group group -> {
                text.append(" command [arguments]\n\nCommands:\n");
                for (V3Command each : group.commands()) {
                    text.append(String.format("   %-18s %s\n", each.name(), each.summary()));
                }
            }
            case V3Command.Leaf leaf -> {
                text.append(leaf.usage().isEmpty() ? "" : " " + leaf.usage()).append('\n');
                text.append(leaf.flags().isEmpty() ? "" : "\nCommand options:\n" + Flag.table(leaf.flags()));
            }
        }
        text.append("\nOptions:\n").append(Flag.table(globals));
        if (path.isEmpty()) {
            text.append("\nEnvironment: ")
                    .append(globals.stream().map(V3Program::variable).collect(Collectors.joining(", ")))
                    .append(". Options take precedence.\n")
                    .append("Exit codes: 0 success, 1 error, 2 connection or login failed, 3 invalid input,")
                    .append(" 4 unsupported value, 5 interrupted, 128 bad arguments.\n");
            if (program.equals("etcdctl")) {
                text.append("For the commands of the v2 API, run: ETCDCTL_API=2 etcdctl help\n");
            }
        }
        return text.toString();
    }
}
