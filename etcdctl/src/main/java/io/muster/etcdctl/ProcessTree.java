package io.muster.etcdctl;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.muster.common.os.CLibrary;
import io.muster.common.os.Signals;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.stream.Stream;

/// A program and everything it starts. This process becomes the parent of orphans, so that a daemon or a background
/// job cannot escape. Inside another program that is impossible, and only the program's descendants count.
final class ProcessTree {
    private static final int PR_SET_CHILD_SUBREAPER = 36;
    private static final int WNOHANG = 1;
    private static final int SIG_IGN = 1;
    private static final int SIGQUIT = 3;
    private static final int SIGRTMIN = 34;
    private static final int SIGRTMAX = 64;
    // The JDK interrupts blocking I/O with this one.
    private static final int JDK_SIGNAL = SIGRTMAX - 2;

    private final boolean ownsProcess;
    // A shell may have started jobs before it was replaced by this process.
    private final List<ProcessHandle> inherited;

    ProcessTree(boolean ownsProcess) {
        this.ownsProcess = ownsProcess;
        this.inherited = ownsProcess ? ProcessHandle.current().children().toList() : List.of();
        if (ownsProcess) {
            call("prctl", PR_SET_CHILD_SUBREAPER, 1, 0);
        }
    }

    /// Call this once the program has started.
    ///
    /// @param childExited runs in another thread
    void watch(Runnable childExited) {
        if (!ownsProcess) {
            return;
        }
        // Java cannot handle these. Ignoring them earlier would make the program ignore them, too.
        MethodHandle signal = function("signal");
        call(signal, SIGQUIT, SIG_IGN, 0);
        for (int number = SIGRTMIN; number <= SIGRTMAX; number++) {
            if (number != JDK_SIGNAL) {
                call(signal, number, SIG_IGN, 0);
            }
        }
        Signals.on("CHLD", childExited);
    }

    /// The processes that have not exited, parents first.
    List<ProcessHandle> remaining(Process program) {
        Stream<ProcessHandle> roots = ownsProcess
                ? ProcessHandle.current().children().filter(child -> !inherited.contains(child))
                : Stream.of(program.toHandle()).filter(ProcessHandle::isAlive);
        return roots.flatMap(root -> Stream.concat(Stream.of(root), root.descendants()))
                .toList();
    }

    /// Collects the orphans that have exited. The JDK collects the program itself.
    void reap(Process program) {
        if (ownsProcess) {
            ProcessHandle.current()
                    .children()
                    .filter(child -> child.pid() != program.pid())
                    .forEach(child -> call("waitpid", child.pid(), 0, WNOHANG));
        }
    }

    static void signal(ProcessHandle process, int signal) {
        if (signal == SignalRelay.TERM) {
            process.destroy();
        } else if (process.isAlive() && !(signal == SignalRelay.INT && sharesForeground(process))) {
            call("kill", process.pid(), signal, 0);
        }
    }

    // The terminal sends Ctrl-C to the whole foreground group, and many programs skip their cleanup on a second one.
    private static boolean sharesForeground(ProcessHandle process) {
        int foreground = call("tcgetpgrp", 0, 0, 0);
        return foreground > 0
                && foreground == call("getpgid", 0, 0, 0)
                && foreground == call("getpgid", process.pid(), 0, 0);
    }

    private static int call(String name, long first, long second, long third) {
        return call(function(name), first, second, third);
    }

    // On 64-bit Linux, each of these functions takes its arguments in registers and ignores surplus ones.
    private static MethodHandle function(String name) {
        return CLibrary.function(name, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    }

    private static int call(MethodHandle function, long first, long second, long third) {
        try {
            return (int) function.invokeExact(first, second, third);
        } catch (Throwable e) {
            throw new IllegalStateException("the C library cannot be called", e);
        }
    }
}
