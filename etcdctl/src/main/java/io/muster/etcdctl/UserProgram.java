package io.muster.etcdctl;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// A program that the user wants to be run, with the same streams and locale.
final class UserProgram {
    private UserProgram() {}

    /// @param words program and arguments
    static Process start(List<String> words, Map<String, String> variables) throws CommandFailure {
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            if (variable.getValue().indexOf('\0') >= 0) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS,
                        "exec: " + words.getFirst() + ": " + variable.getKey()
                                + " would contain a NUL byte, which an environment variable cannot hold;"
                                + " encode such values, for example with base64");
            }
        }
        ProcessBuilder program = new ProcessBuilder(words).inheritIO();
        giveBackLocale(program.environment());
        program.environment().putAll(variables);
        try {
            return program.start();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "exec: " + words.getFirst() + ": cannot be run; is it installed and executable?");
        }
    }

    // The launcher sets another locale for Java, and saves the user's.
    private static void giveBackLocale(Map<String, String> environment) {
        String before = environment.remove("MUSTER_LC_ALL");
        if (before == null) {
            return;
        }
        environment.remove("LC_ALL");
        if (!before.isEmpty()) {
            environment.put("LC_ALL", before);
        }
    }
}
