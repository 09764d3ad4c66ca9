package io.muster.host.process;

import io.muster.common.os.StandardOutput;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The orderly stop after SIGTERM and SIGINT. The serving thread is interrupted and gets time to close its
/// resources. The process then exits with 0 instead of the signal's number.
public final class StopSignal {
    // Less than the ten seconds after which service managers kill a process.
    private static final Duration CLOSING_MAX = Duration.ofSeconds(9);

    private static volatile boolean signaled;
    private static volatile @Nullable Delay delay;

    private record Delay(Runnable task, Duration limit) {}

    private StopSignal() {}

    /// Runs the body of a `main` method, and exits with its result unless a signal has ended it.
    public static void runAndExit(IntSupplier server) {
        StandardOutput output = StandardOutput.install(true);
        Runnable withdraw = interruptsThisThread();
        int exitCode;
        try {
            exitCode = server.getAsInt();
        } catch (RuntimeException | Error e) {
            // Otherwise the shutdown hook would exit with 0, or other threads would keep the process alive.
            e.printStackTrace();
            exitCode = 1;
        }
        if (!signaled) {
            withdraw.run();
            System.exit(output.exitCode(exitCode));
        }
    }

    /// Registers the calling thread as the one to interrupt. It must then end soon, and not by `System.exit`.
    ///
    /// @return call this before the process ends for another reason than a signal
    public static Runnable interruptsThisThread() {
        Thread serving = Thread.currentThread();
        Thread hook = new Thread(() -> end(serving), "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        return () -> withdraw(hook);
    }

    /// Keeps the server running after a signal, until a task has ended or the limit has passed.
    public static void delayBy(Runnable task, Duration limit) {
        delay = new Delay(task, limit);
    }

    /// Whether a signal has arrived, also while its effect is delayed.
    public static boolean isSignaled() {
        return signaled;
    }

    private static void end(Thread serving) {
        signaled = true;
        LoggerFactory.getLogger(StopSignal.class).info("received a signal to stop, shutting down...");
        try {
            Delay first = delay;
            if (first != null) {
                var _ = Thread.ofPlatform().daemon().start(first.task).join(first.limit);
            }
            serving.interrupt();
            boolean closed = serving.join(CLOSING_MAX);
            if (!closed) {
                System.err.println("not everything closed within " + CLOSING_MAX.toSeconds() + " s");
                for (StackTraceElement frame : serving.getStackTrace()) {
                    System.err.println("\tat " + frame);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Runtime.getRuntime().halt(0);
    }

    private static void withdraw(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // the signal came first and decides how the process ends
        }
    }
}
