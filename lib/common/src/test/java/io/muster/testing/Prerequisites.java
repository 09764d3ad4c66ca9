package io.muster.testing;

import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The only way to skip a test. With `-Dmuster.suites.required=true`, as in CI, a skip is a failure.
public final class Prerequisites {
    private Prerequisites() {}

    /// Aborts or fails the current test. Never returns; the result type allows `throw skip(...)`.
    public static IllegalStateException skip(String reason) {
        if (Boolean.getBoolean("muster.suites.required")) {
            return fail("missing prerequisite: " + reason);
        }
        System.out.println("skipped: " + reason);
        return abort(reason);
    }

    /// Skips the current test unless `met`.
    public static void require(boolean met, String reason) {
        if (!met) {
            throw skip(reason);
        }
    }

    /// Skips the current test unless it runs as root.
    public static void root() {
        require("root".equals(System.getProperty("user.name")), "only root can change the owner of a file");
    }

    /// A program on the PATH. Skips the current test if there is none.
    public static Path program(String name, String debianPackage) {
        return find(name, "Debian: apt-get install " + debianPackage);
    }

    /// The same for a program that Debian lacks.
    public static Path program(String name) {
        return find(name, "run ./muster setup");
    }

    private static Path find(String name, String remedy) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> skip(name + " is not installed (" + remedy + ")"));
    }
}
