package io.muster.consensus;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// The meter of appends, which reads the messages that pass. An append that does not continue those in flight to its
/// follower means that they were given up. May be called from any thread.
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
            tally.giveUpUnlessContinuedBy(request);
            if (onItsWay) {
                tally.underWay.add(new Append(
                        request.getTerm(),
                        request.getFlowControlSequenceNumber(),
                        request.getLogEntries().getLast().getIndex(),
                        nanoTime.getAsLong()));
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
        if (tally == null || !tally.awaits(answer.getTerm(), number)) {
            return;
        }
        // A follower may answer several appends at once.
        while (!tally.underWay.isEmpty() && tally.underWay.getFirst().number <= number) {
            Append append = tally.underWay.remove();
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

    private record Append(int term, long number, long lastIndex, long since) {}

    private static final class Tally {
        private final Deque<Append> underWay = new ArrayDeque<>();
        private long succeeded;
        private long failed;
        private double current;
        private double sum;
        private double sumOfSquares;
        private double minimum;
        private double maximum;

        boolean awaits(int term, long number) {
            Append last = underWay.peekLast();
            return last != null && last.term == term && number <= last.number;
        }

        void giveUpUnlessContinuedBy(AppendEntriesRequest next) {
            Append last = underWay.peekLast();
            if (last != null
                    && (last.term != next.getTerm()
                            || last.lastIndex != next.getPreviousLogIndex()
                            || last.number + 1 != next.getFlowControlSequenceNumber())) {
                failed += underWay.size();
                underWay.clear();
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
