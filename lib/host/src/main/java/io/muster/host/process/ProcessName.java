package io.muster.host.process;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The name of this process for `pgrep`, `ps` and `killall`, which would otherwise be `java`.
public final class ProcessName {
    private static final Path OWN = Path.of("/proc/self/comm");

    private ProcessName() {}

    /// Sets the name to that of the started program, if the system allows it.
    public static void take() {
        String program = System.getProperty("muster.program", "");
        if (program.isEmpty() || !Files.isWritable(OWN)) {
            return;
        }
        try {
            Files.writeString(OWN, program, WRITE);
        } catch (IOException e) {
            // the name is not essential
        }
    }
}
