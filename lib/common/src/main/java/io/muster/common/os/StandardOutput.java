package io.muster.common.os;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The standard output of every program. A [PrintStream] discards write errors; this class turns them into the exit
/// code.
public final class StandardOutput extends OutputStream {
    // The status that a shell reports for a process killed by SIGPIPE, which is how Go programs end.
    private static final int CLOSED_PIPE = 141;

    private final OutputStream target = new FileOutputStream(FileDescriptor.out);
    private final PrintStream printer;
    private volatile @Nullable IOException failure;

    private StandardOutput(boolean autoFlush) {
        this.printer = new PrintStream(new BufferedOutputStream(this), autoFlush, StandardCharsets.UTF_8);
    }

    /// Replaces [System#out]. Call it first in `main`, and exit with [#exitCode].
    ///
    /// @param autoFlush false to buffer the output until it is flushed
    public static StandardOutput install(boolean autoFlush) {
        var output = new StandardOutput(autoFlush);
        System.setOut(output.printer);
        return output;
    }

    /// Flushes, and returns the program's exit code, which is not 0 if output was lost. A failure other than a
    /// closed pipe is reported on standard error.
    public int exitCode(int code) {
        printer.flush();
        IOException lost = failure;
        if (lost == null) {
            return code;
        }
        if ("Broken pipe".equals(lost.getMessage())) {
            return code == 0 ? CLOSED_PIPE : code;
        }
        System.err.println("cannot write to standard output: " + Reason.of(lost));
        return code == 0 ? 1 : code;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            target.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }
}
