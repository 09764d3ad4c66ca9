package io.muster.bench.chaos;

import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.check.ClientCall;
import io.muster.mvcc.check.EventLog;
import io.muster.mvcc.check.RandomRequests;
import io.muster.mvcc.check.V3Check;
import io.muster.mvcc.check.WatchLog;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// What the v3 clients of one history have observed. Any thread may add to it.
record V3Evidence(EventLog events, Queue<ClientCall> calls, Queue<WatchLog> streams) {
    // Members time leases in milliseconds of the monotonic clock, so wrong wall clocks excuse nothing.
    private static final Duration ROUNDING = Duration.ofMillis(1);

    /// @param all the keys with which the history begins
    V3Evidence(RangeResponse all) {
        this(
                new EventLog(all.getHeader().getRevision(), all.getKvsList()),
                new ConcurrentLinkedQueue<>(),
                new ConcurrentLinkedQueue<>());
    }

    V3Check check() {
        return new V3Check(
                List.copyOf(calls),
                List.copyOf(streams),
                events,
                (ttl, from, to) -> to - from >= ttl.minus(ROUNDING).toNanos());
    }

    /// Checks that a member of the next history has every write that a client saw before a time.
    void checkSuccessor(V3Member member, long time, Violations violations) {
        long seen = check().newestSeenBefore(time);
        ClientCall read = member.await(RandomRequests.readAll());
        if (!(read.response() instanceof RangeResponse all
                && read.revision() >= seen
                && events.mayHaveHad(all.getKvsList(), seen))) {
            violations.add("v3: a new history lacks writes: clients had seen revision " + seen + ", but " + read);
        }
    }
}
