package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.Tenure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// What is done while a [Tenure] lasts: a program runs, or this one waits for a signal.
final class Holding {
    private static final Duration POLL = Duration.ofMillis(100);

    private final SignalRelay signals;
    private final ProcessTree tree;
    private final boolean ignoreChildren;
    private final Terminal terminal;
    private final Semaphore changed = new Semaphore(0);
    private final Set<Integer> forwarded = new HashSet<>();

    /// @param ignoreChildren whether the key is released when the program exits, whatever it has started
    Holding(SignalRelay signals, ProcessTree tree, boolean ignoreChildren, Terminal terminal) {
        this.signals = signals;
        this.tree = tree;
        this.ignoreChildren = ignoreChildren;
        this.terminal = terminal;
    }

    /// Waits until the program and what it started have exited, and ends them before the key can be somebody else's.
    ///
    /// @param what the user's name for the key
    /// @return the program's exit code
    ExitCode supervise(String what, Tenure presence, Process program) throws CommandFailure {
        var _ = presence.removed().thenRun(changed::release);
        var _ = program.onExit().thenRun(changed::release);
        tree.watch(changed::release);
        boolean running = true;
        while (true) {
            if (running && !program.isAlive()) {
                running = false;
                endOrphansOfSignal(program);
            }
            tree.reap(program);
            if (!running && (ignoreChildren || tree.remaining(program).isEmpty())) {
                return new ExitCode(program.exitValue());
            }
            String loss = presence.loss();
            if (!loss.isEmpty()) {
                terminal.printError("lost " + what + ", so the command is ended: " + loss);
                end(presence, program);
                throw new CommandFailure(ExitCode.SERVER_ERROR, "");
            }
            await(presence.untilDoubt(), program);
        }
    }

    /// Whether the program was sent a signal, so that its exit code says nothing about its input.
    boolean wasSignalled() {
        return !forwarded.isEmpty();
    }

    /// Whether the program was asked to stop, so that it may have exited with 0 before finishing its work.
    boolean wasStopped() {
        return forwarded.contains(SignalRelay.TERM) || forwarded.contains(SignalRelay.INT);
    }

    /// Waits for a signal.
    static ExitCode hold(String what, Tenure presence) throws CommandFailure {
        Semaphore removed = new Semaphore(0);
        var _ = presence.removed().thenRun(removed::release);
        try {
            while (presence.loss().isEmpty()) {
                var _ = removed.tryAcquire(presence.untilDoubt().toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            return ExitCode.OK;
        }
        throw CommandFailure.error(ExitCode.SERVER_ERROR, "lost " + what + ": " + presence.loss());
    }

    private void await(Duration time, Process program) {
        try {
            var _ = changed.tryAcquire(time.toNanos(), TimeUnit.NANOSECONDS);
            changed.drainPermits();
        } catch (InterruptedException e) {
            signals.drain(signal -> forward(signal, program));
        }
    }

    // A shell waits for its current command before it handles a signal, so requests to stop go to all processes.
    // Other signals, such as SIGHUP for a reload, are meant for the program alone.
    private void forward(int signal, Process program) {
        forwarded.add(signal);
        boolean toAll = signal == SignalRelay.TERM || signal == SignalRelay.INT || !program.isAlive();
        for (ProcessHandle process : toAll ? tree.remaining(program) : List.of(program.toHandle())) {
            ProcessTree.signal(process, signal);
        }
    }

    // A program that a signal has killed had no chance to stop what it started.
    private void endOrphansOfSignal(Process program) {
        int signal = program.exitValue() - 128;
        if (signal != SignalRelay.TERM && forwarded.contains(signal)) {
            tree.remaining(program).forEach(ProcessHandle::destroy);
        }
    }

    private void end(Tenure presence, Process program) {
        List<ProcessHandle> all = new ArrayList<>(tree.remaining(program));
        all.forEach(ProcessHandle::destroy);
        while (presence.untilEnd().compareTo(POLL) > 0
                && !tree.remaining(program).isEmpty()) {
            await(POLL, program);
            tree.reap(program);
        }
        // Repeated, because a process may start another before it is killed.
        List<ProcessHandle> found = all;
        do {
            found.forEach(ProcessHandle::destroyForcibly);
            found = tree.remaining(program).stream()
                    .filter(process -> !all.contains(process))
                    .toList();
        } while (all.addAll(found));
    }
}
