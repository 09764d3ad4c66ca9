package io.muster.fleetctl;

import io.muster.common.os.UserLocale;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The programs of this machine, found by `PATH`.
record Programs(Map<String, String> env) {
    /// Runs a program in place of this one.
    ///
    /// @return its exit status
    int run(List<String> command) throws CommandFailure, InterruptedException {
        return start(command, Redirect.INHERIT).waitFor();
    }

    /// Starts a program whose input and output are ours.
    Process open(List<String> command) throws CommandFailure {
        return start(command, Redirect.PIPE);
    }

    private Process start(List<String> command, Redirect streams) throws CommandFailure {
        List<String> found = new ArrayList<>(command);
        found.set(0, find(command.getFirst()));
        ProcessBuilder program = new ProcessBuilder(found);
        UserLocale.restore(program.environment());
        try {
            return program.redirectInput(streams)
                    .redirectOutput(streams)
                    .redirectError(Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            throw new CommandFailure("Unable to run " + command.getFirst() + ": " + e.getMessage());
        }
    }

    private String find(String name) throws CommandFailure {
        if (name.startsWith("/")) {
            return name;
        }
        for (String folder : env.getOrDefault("PATH", "/usr/bin:/bin").split(File.pathSeparator, -1)) {
            Path file = Path.of(folder, name);
            if (Files.isExecutable(file) && !Files.isDirectory(file)) {
                return file.toString();
            }
        }
        throw new CommandFailure("Unable to run " + name + ": it is not installed, or not in PATH");
    }
}
