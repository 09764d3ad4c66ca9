package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.net.Deadline;
import java.time.Duration;

/// How long a command waits for its turn, with the options of flock(1).
///
/// @param end when to give up
/// @param immediate whether the command does not wait at all
/// @param conflict the exit code after giving up
record WaitLimit(Deadline end, boolean immediate, ExitCode conflict) {
    static WaitLimit read(Arguments line) throws CommandFailure {
        long code = line.number(HoldVerbs.CONFLICT);
        if (code < 0 || code > 255) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS, "invalid --conflict-exit-code " + code + ": use 0 to 255");
        }
        ExitCode conflict = new ExitCode((int) code);
        if (!line.isSet(HoldVerbs.NONBLOCK) && !line.isGiven(HoldVerbs.WAIT)) {
            return new WaitLimit(Deadline.NONE, false, conflict);
        }
        Duration time = line.isSet(HoldVerbs.NONBLOCK) ? Duration.ZERO : line.seconds(HoldVerbs.WAIT);
        return new WaitLimit(Deadline.in(time), time.isZero(), conflict);
    }

    /// When to stop retrying during an outage. A command that does not wait for others still waits for the cluster.
    Deadline retryEnd(Duration totalTimeout) {
        return immediate ? Deadline.in(totalTimeout) : end;
    }

    /// The given time, or what is left of the limit if that is less.
    Duration atMost(Duration time) {
        return Duration.ofNanos(Math.max(0, Deadline.in(time).earlier(end).endNanos() - System.nanoTime()));
    }

    /// Ends the command if the time is over. With exit code 0 that is no error, and cron has nothing to mail.
    void check(String obstacle) throws CommandFailure {
        if (end.hasPassed()) {
            throw new CommandFailure(conflict, conflict.equals(ExitCode.OK) ? "" : "gave up waiting: " + obstacle);
        }
    }
}
