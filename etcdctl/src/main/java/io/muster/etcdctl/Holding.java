package io.muster.etcdctl;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// What is done while a [Presence] lasts: a program runs, or this one waits for an interrupt.
record Holding(Presence presence, Terminal terminal) {
    /// Runs a program, and ends it before the key can be somebody else's.
    ///
    /// @param what the user's name for the key
    ExitCode run(String what, List<String> words, Map<String, String> variables)
            throws CommandFailure, InterruptedException {
        Process program = UserProgram.start(words, variables);
        try {
            String reason = awaitLoss(program.onExit());
            if (reason.isEmpty()) {
                return new ExitCode(program.exitValue());
            }
            terminal.printError("lost " + what + ", so the command is ended: " + reason);
            end(program);
            return ExitCode.SERVER_ERROR;
        } finally {
            end(program);
        }
    }

    /// Waits for an interrupt.
    ExitCode hold(String what) throws CommandFailure {
        try {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR, "lost " + what + ": " + awaitLoss(new CompletableFuture<>()));
        } catch (InterruptedException e) {
            return ExitCode.OK;
        }
    }

    /// The reason of the loss; empty when the other future completes first.
    private String awaitLoss(CompletableFuture<?> done) throws InterruptedException {
        CompletableFuture<Object> either = CompletableFuture.anyOf(done, presence.removed());
        while (true) {
            Duration left = presence.untilDoubt();
            if (!left.isPositive()) {
                return "no member has renewed it for " + presence.age().toSeconds() + " s";
            }
            try {
                either.get(left.toMillis() + 1, TimeUnit.MILLISECONDS);
                return done.isDone() ? "" : presence.removed().join();
            } catch (TimeoutException e) {
                // it may have been renewed meanwhile
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private void end(Process program) throws InterruptedException {
        List<ProcessHandle> all = program.descendants().toList();
        all.forEach(ProcessHandle::destroy);
        program.destroy();
        program.waitFor(Math.max(0, presence.untilEnd().toMillis()), TimeUnit.MILLISECONDS);
        all.forEach(ProcessHandle::destroyForcibly);
        program.destroyForcibly();
    }
}
