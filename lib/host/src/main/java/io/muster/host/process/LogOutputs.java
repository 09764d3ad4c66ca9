package io.muster.host.process;

import io.muster.common.os.Reason;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The targets of `--log-outputs`: `stderr`, `stdout`, or files to append to.
public final class LogOutputs extends OutputStream {
    private final List<PrintStream> targets;

    private LogOutputs(List<PrintStream> targets) {
        this.targets = targets;
    }

    /// Checks that the files can be written, without creating them.
    public static void check(List<String> outputs) throws StartFailure {
        for (String output : outputs) {
            if (!output.equals("stderr") && !output.equals("stdout") && !isWritable(output)) {
                throw failure(output, "it is not a writable file in an existing directory");
            }
        }
    }

    /// Sends the log, which is written to [System#err], to these targets.
    public static void install(List<String> outputs) throws StartFailure {
        if (outputs.equals(List.of("stderr"))) {
            return;
        }
        check(outputs);
        List<PrintStream> targets = new ArrayList<>();
        for (String output : outputs) {
            try {
                targets.add(
                        switch (output) {
                            case "stderr" -> System.err;
                            case "stdout" -> System.out;
                            default -> new PrintStream(new FileOutputStream(output, true));
                        });
            } catch (IOException e) {
                throw failure(output, Reason.of(e));
            }
        }
        System.setErr(new PrintStream(new LogOutputs(targets), true, StandardCharsets.UTF_8));
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (PrintStream target : targets) {
            target.write(bytes, offset, length);
            target.flush();
        }
    }

    private static boolean isWritable(String output) {
        try {
            Path file = Path.of(output).toAbsolutePath();
            Path directory = file.getParent();
            return Files.exists(file)
                    ? Files.isWritable(file) && !Files.isDirectory(file)
                    : directory != null && Files.isDirectory(directory) && Files.isWritable(directory);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static StartFailure failure(String output, String reason) {
        return new StartFailure(
                "cannot log to " + output + ": " + reason + "; set --log-outputs to stderr or another file");
    }
}
