package io.muster.consensus;

import io.microraft.RaftEndpoint;
import java.time.Clock;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The repair of the leader's quorum check.
///
/// MicroRaft counts the responses of learners in it. A leader that reaches a learner but too few voters
/// would stay the leader, although it can commit nothing, and would report that the cluster has a leader.
final class SilentVoters {
    private static final Logger LOG = LoggerFactory.getLogger(SilentVoters.class);

    private final EngineNode node;
    private final Clock clock;
    private final long timeoutMillis;

    /// @param timeoutMillis the election timeout, by `clock`
    SilentVoters(EngineNode node, Clock clock, long timeoutMillis) {
        this.node = node;
        this.clock = clock;
        this.timeoutMillis = timeoutMillis;
    }

    /// Steps down if no quorum of voters has responded in time. Call once per heartbeat interval, on the
    /// engine's thread.
    void tick() {
        if (!node.isLeader()) {
            return;
        }
        List<RaftEndpoint> others = AbsentVoter.without(node.otherVoters());
        long active = 1 + others.stream().filter(this::hasResponded).count();
        int voters = 1 + others.size();
        if (active <= voters / 2) {
            LOG.warn("stepping down: only {} of {} voters have responded within the election timeout", active, voters);
            node.follow(node.term());
        }
    }

    private boolean hasResponded(RaftEndpoint voter) {
        return clock.millis() - node.lastResponse(voter).orElse(0) < timeoutMillis;
    }
}
