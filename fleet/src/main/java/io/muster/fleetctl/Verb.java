package io.muster.fleetctl;

import io.muster.common.flags.Flag;
import java.io.IOException;
import java.util.List;

/// A verb of the command line.
///
/// @param words what it takes besides options
/// @param doing what it was doing when the API refused, for the message
/// @param flags its own options
record Verb(String name, String words, String about, String doing, List<Flag> flags, Action action) {
    /// The work of a verb, which returns the exit status.
    interface Action {
        int run(Session session) throws IOException, CommandFailure, InterruptedException;
    }

    /// The maximum number of arguments, according to the usage text.
    int maxWords() {
        if (endsWithCommand() || words.endsWith("...")) {
            return Integer.MAX_VALUE;
        }
        return words.isEmpty() ? 0 : words.split(" ", -1).length;
    }

    /// Whether the words end with a command for another machine.
    boolean endsWithCommand() {
        return name.equals("ssh");
    }
}
