package io.muster.bench.chaos;

import io.muster.testing.ServerProcess;
import java.time.Duration;
import java.util.Optional;

/// The process of a member. It distinguishes ends that the test caused from all others. For one thread, except
/// [#endNow].
final class MemberProcess {
    private static final int KILLED = 128 + 9;
    private static final int TERMINATED = 128 + 15;

    private final ServerProcess process;
    private boolean killed;
    private boolean asked;
    private boolean paused;

    MemberProcess(ServerProcess process) {
        this.process = process;
    }

    boolean runs() {
        return process.isAlive();
    }

    boolean isPaused() {
        return paused;
    }

    long pid() {
        return process.pid();
    }

    /// Checks within a poll that the process still runs.
    void requireAlive() {
        process.requireAlive();
    }

    /// Sends SIGKILL.
    void kill() {
        killed = true;
        process.kill();
    }

    /// Sends SIGTERM, and waits for the end.
    void stop() {
        asked = true;
        process.stop();
    }

    /// Sends SIGSTOP.
    void pause() {
        signal("-STOP");
        paused = true;
    }

    /// Sends SIGCONT, which is harmless for a running process.
    void resume() {
        if (paused && runs()) {
            signal("-CONT");
        }
        paused = false;
    }

    /// Makes every write beyond an offset fail, in every file, by the kernel's limit on file sizes.
    void failWritesBeyond(long offset) {
        SystemCommand.run("prlimit", "--pid", Long.toString(pid()), "--fsize=" + offset + ":");
    }

    /// Waits for the process to end by itself.
    ///
    /// @return whether it did
    boolean endsWithin(Duration limit) {
        try {
            process.exitCode(limit);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /// The exit code, if the process ended for another reason than the test; empty while it runs.
    Optional<Integer> endedByItself() {
        if (runs()) {
            return Optional.empty();
        }
        int code = process.exitCode(ServerProcess.STOP_LIMIT);
        boolean ours = (killed && code == KILLED) || (asked && (code == 0 || code == TERMINATED));
        return ours ? Optional.empty() : Optional.of(code);
    }

    /// Sends SIGKILL at the end of a run. Any thread may call this.
    void endNow() {
        process.kill();
    }

    private void signal(String name) {
        SystemCommand.run("kill", name, Long.toString(pid()));
    }
}
