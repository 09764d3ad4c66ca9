package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A verb of the command line, such as `get` or `member`.
sealed interface Verb {
    String name();

    /// The line in the list of commands.
    String summary();

    /// A verb that performs a command.
    ///
    /// @param usage its arguments in the help text, which also limits them: see [Operands]
    record Leaf(String name, String summary, String usage, List<Flag> flags, Reader reader) implements Verb {}

    /// A verb that needs another verb after it.
    record Group(String name, String summary, List<Verb> verbs) implements Verb {}

    /// Reads the arguments of one verb.
    interface Reader {
        Subcommand read(Arguments arguments, Terminal terminal) throws CommandFailure;
    }

    /// The verb with this name; null when there is none.
    static @Nullable Verb named(String name, List<Verb> verbs) {
        for (Verb verb : verbs) {
            if (verb.name().equals(name)) {
                return verb;
            }
        }
        return null;
    }
}
