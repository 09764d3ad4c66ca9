package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.os.Reason;
import io.muster.common.os.UserLocale;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A program that the user wants to be run, with the same streams and locale.
final class UserProgram {
    // Linux's MAX_ARG_STRLEN, which includes the name, the equals sign and a final NUL.
    private static final int VARIABLE_BYTES_MAX = 128 << 10;
    private static final String SAVED = "MUSTER_SAVED_";

    private UserProgram() {}

    /// Why an environment variable cannot hold this value; empty if it can.
    static String whyUnfit(String name, String value) {
        if (value.indexOf('\0') >= 0) {
            return name + " would contain a NUL byte, which an environment variable cannot hold";
        }
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        int max = VARIABLE_BYTES_MAX - name.length() - 2;
        return bytes > max
                ? "the value is too large for the environment variable " + name + " (" + bytes + " bytes, limit " + max
                        + ")"
                : "";
    }

    /// Starts it with this text as its standard input.
    static Process start(List<String> words, Map<String, String> variables, String input)
            throws CommandFailure, InterruptedException {
        // Unlike a pipe, a file stays complete if this process is killed.
        try {
            Path file = Files.createTempFile("etcdctl", null);
            try {
                return start(
                        words,
                        variables,
                        Redirect.from(Files.writeString(file, input).toFile()));
            } finally {
                var _ = file.toFile().delete();
            }
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot write a temporary file: " + Reason.of(e));
        }
    }

    /// @param words program and arguments
    static Process start(List<String> words, Map<String, String> variables)
            throws CommandFailure, InterruptedException {
        return start(words, variables, Redirect.INHERIT);
    }

    static Process start(List<String> words, Map<String, String> variables, Redirect input)
            throws CommandFailure, InterruptedException {
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            String unfit = whyUnfit(variable.getKey(), variable.getValue());
            if (!unfit.isEmpty()) {
                throw new CommandFailure(
                        ExitCode.BAD_ARGUMENTS,
                        "exec: " + words.getFirst() + ": " + unfit + "; store shorter text, or encode it with base64");
            }
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        ProcessBuilder program = new ProcessBuilder(words).inheritIO().redirectInput(input);
        UserLocale.restore(program.environment());
        giveBackVariables(program.environment());
        program.environment().putAll(variables);
        try {
            return program.start();
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "exec: " + words.getFirst() + ": cannot be run; is it installed and executable?");
        }
    }

    // The launcher saves the user's variables that have the same name as one of its own.
    private static void giveBackVariables(Map<String, String> environment) {
        for (String name : List.copyOf(environment.keySet())) {
            if (name.startsWith(SAVED)) {
                environment.put(name.substring(SAVED.length()), environment.remove(name));
            }
        }
    }
}
