package io.muster.discovery;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The standard output or the log of this process while it is open.
final class CapturedOutput implements AutoCloseable {
    private final PrintStream usual;
    private final Consumer<PrintStream> setter;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final CountDownLatch line = new CountDownLatch(1);

    CapturedOutput() {
        this(System.out, System::setOut);
    }

    static CapturedOutput ofLog() {
        return new CapturedOutput(System.err, System::setErr);
    }

    private CapturedOutput(PrintStream usual, Consumer<PrintStream> setter) {
        this.usual = usual;
        this.setter = setter;
        setter.accept(new PrintStream(written, true, StandardCharsets.UTF_8) {
            @Override
            public void println(String text) {
                super.println(text);
                line.countDown();
            }
        });
    }

    /// Waits for the first line.
    ///
    /// @return whether it came in time
    boolean awaitLine() throws InterruptedException {
        return line.await(10, TimeUnit.SECONDS);
    }

    String text() {
        return written.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        setter.accept(usual);
    }
}
