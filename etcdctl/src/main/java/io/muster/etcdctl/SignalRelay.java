package io.muster.etcdctl;

import io.muster.client.ExitCode;
import io.muster.common.os.Signals;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;

/// Turns terminating signals into interrupts of the command's thread, which forwards them or cleans up. The process
/// never ends by such a signal, because a program would keep running without its lock.
final class SignalRelay {
    static final int INT = 2;
    static final int TERM = 15;

    // Linux numbers. The JVM reserves SIGQUIT: see ProcessTree.
    private static final Map<String, Integer> TERMINATING = Map.ofEntries(
            Map.entry("HUP", 1),
            Map.entry("INT", INT),
            Map.entry("TRAP", 5),
            Map.entry("ABRT", 6),
            Map.entry("USR1", 10),
            Map.entry("USR2", 12),
            Map.entry("ALRM", 14),
            Map.entry("TERM", TERM),
            Map.entry("STKFLT", 16),
            Map.entry("XCPU", 24),
            Map.entry("VTALRM", 26),
            Map.entry("PROF", 27),
            Map.entry("IO", 29),
            Map.entry("PWR", 30),
            Map.entry("SYS", 31));

    private final Queue<Integer> received = new ConcurrentLinkedQueue<>();
    private final boolean ownsProcess;

    /// @param ownsProcess false when the command runs inside another program, whose signals are left alone
    SignalRelay(boolean ownsProcess) {
        this.ownsProcess = ownsProcess;
        if (ownsProcess) {
            Thread command = Thread.currentThread();
            TERMINATING.forEach((name, number) -> Signals.on(name, () -> {
                received.add(number);
                command.interrupt();
            }));
        }
    }

    /// Passes on the signals behind an interrupt. Inside another program, an interrupt stands for SIGTERM.
    void drain(IntConsumer receiver) {
        if (!ownsProcess) {
            receiver.accept(TERM);
        }
        for (Integer signal = received.poll(); signal != null; signal = received.poll()) {
            receiver.accept(signal);
        }
    }

    /// The exit code of a command that an interrupt has ended, as a shell reports it.
    ExitCode exitCode() {
        Integer signal = received.peek();
        return new ExitCode(128 + (signal == null ? TERM : signal));
    }
}
