package io.muster.fleetctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/// Tests of commands, each with a folder of its own.
abstract class WithFiles {
    static final String SLEEPER = "[Service]\nExecStart=/bin/sleep 3600\n";

    @TempDir
    Path dir;

    abstract CommandLine run(String... args);

    /// Writes a file, and returns its path.
    String file(String name, String text) throws IOException {
        return Files.writeString(dir.resolve(name), text).toString();
    }

    /// Runs a command, and compares all that it answers.
    void check(int exitCode, String out, String err, String... args) {
        assertEquals(new CommandLine(exitCode, out, err), run(args));
    }
}
