package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The meter of appends, which reads the messages that pass. The engine has at most one append with entries
/// in flight to each follower, so another one means that the first was given up. May be called from any
/// thread.
public final class AppendMeter {
    private final LongSupplier nanoTime;
    private final Map<Long, Tally> followers = new HashMap<>();
    private long sent;
    private long received;

    /// @param nanoTime a clock like [System#nanoTime]
    public AppendMeter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Counts a message to another member.
    ///
    /// @param onItsWay false when it was certainly not sent
    synchronized void sent(long to, RaftMessage message, boolean onItsWay) {
        if (message instanceof AppendEntriesRequest request && carriesEntries(request)) {
            sent++;
            Tally tally = followers.computeIfAbsent(to, _ -> new Tally());
            tally.giveUp();
            if (onItsWay) {
                tally.underWay =
                        new Append(request.getTerm(), request.getFlowControlSequenceNumber(), nanoTime.getAsLong());
            } else {
                tally.failed++;
            }
        }
    }

    /// Counts a message from another member.
    synchronized void received(RaftMessage message) {
        switch (message) {
            case AppendEntriesRequest request when carriesEntries(request) -> received++;
            case AppendEntriesSuccessResponse taken -> answered(taken, taken.getFlowControlSequenceNumber(), true);
            case AppendEntriesFailureResponse refused ->
                answered(refused, refused.getFlowControlSequenceNumber(), false);
            default -> {}
        }
    }

    public synchronized AppendStats stats() {
        Map<Long, AppendStats.Follower> stats = new HashMap<>();
        followers.forEach((id, tally) -> stats.put(id, tally.stats()));
        return new AppendStats(sent, received, stats);
    }

    private void answered(RaftMessage answer, long number, boolean taken) {
        Tally tally = followers.get(MemberEndpoint.idOf(answer.getSender()));
        if (tally == null) {
            return;
        }
        Append append = tally.underWay;
        if (append != null && append.number == number && append.term == answer.getTerm()) {
            tally.underWay = null;
            if (taken) {
                tally.succeed((nanoTime.getAsLong() - append.since) / 1e6);
            } else {
                tally.failed++;
            }
        }
    }

    private static boolean carriesEntries(AppendEntriesRequest request) {
        return !request.getLogEntries().isEmpty();
    }

    private record Append(int term, long number, long since) {}

    private static final class Tally {
        private @Nullable Append underWay;
        private long succeeded;
        private long failed;
        private double current;
        private double sum;
        private double sumOfSquares;
        private double minimum;
        private double maximum;

        void giveUp() {
            if (underWay != null) {
                underWay = null;
                failed++;
            }
        }

        void succeed(double millis) {
            minimum = succeeded == 0 ? millis : Math.min(minimum, millis);
            maximum = Math.max(maximum, millis);
            succeeded++;
            current = millis;
            sum += millis;
            sumOfSquares += millis * millis;
        }

        AppendStats.Follower stats() {
            double average = succeeded == 0 ? 0 : sum / succeeded;
            double variance = succeeded == 0 ? 0 : sumOfSquares / succeeded - average * average;
            return new AppendStats.Follower(
                    succeeded,
                    failed,
                    new AppendStats.Latency(current, average, Math.sqrt(Math.max(0, variance)), minimum, maximum));
        }
    }
}
