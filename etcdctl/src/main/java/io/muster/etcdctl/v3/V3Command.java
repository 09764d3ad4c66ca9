package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Flag;
import io.muster.etcdctl.v3.Printer.Format;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// A command, or a group of commands such as `lease`.
public sealed interface V3Command {
    String name();

    /// The line in the list of commands.
    String summary();

    /// The work of a command.
    interface Action {
        ExitCode run(Invocation run) throws CommandFailure, CallFailure, InterruptedException;
    }

    /// A command that runs.
    ///
    /// @param usage the arguments in the help text
    /// @param formats the values of `--write-out` that it accepts
    record Leaf(String name, String summary, String usage, List<Flag> flags, Set<Format> formats, Action action)
            implements V3Command {
        /// The same command with other output formats.
        public Leaf printing(Format... accepted) {
            return new Leaf(name, summary, usage, flags, Set.of(accepted), action);
        }

        /// The same command accepting every format.
        public Leaf printingText() {
            return printing(Format.values());
        }
    }

    record Group(String name, String summary, List<V3Command> commands) implements V3Command {}

    /// A command with all formats but `table`.
    static Leaf leaf(String name, String summary, String usage, List<Flag> flags, Action action) {
        return new Leaf(name, summary, usage, flags, EnumSet.complementOf(EnumSet.of(Format.TABLE)), action);
    }

    static Group group(String name, String summary, V3Command... commands) {
        return new Group(name, summary, List.of(commands));
    }

    /// The flags of a command, or of all commands in a group.
    default List<Flag> allFlags() {
        if (this instanceof Leaf leaf) {
            return leaf.flags();
        }
        List<Flag> flags = new ArrayList<>();
        for (V3Command command : ((Group) this).commands()) {
            flags.addAll(command.allFlags());
        }
        return flags;
    }
}
