package io.muster.keyspace.server.raft;

import io.muster.keyspace.Command;
import io.muster.keyspace.server.raft.engine.MemberRole;
import io.muster.keyspace.server.raft.engine.Outbox;
import io.muster.keyspace.server.raft.engine.RaftEngine;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The correction of the log's clock by the leader's. The two differ when the leader's clock was corrected,
/// or when an earlier leader's clock was wrong.
final class ClockSetter {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSetter.class);

    // A member whose build does not know this entry stops at it. Members that have been silent for longer
    // are not waited for.
    private static final Duration ABSENCE = Duration.ofMinutes(1);

    private final long self;
    private final RaftEngine engine;
    private final Outbox outbox;
    private final ReplicatedKeyspace keyspace;
    private final LogClock clock;
    private volatile boolean underWay;

    ClockSetter(long self, RaftEngine engine, Outbox outbox, ReplicatedKeyspace keyspace, LogClock clock) {
        this.self = self;
        this.engine = engine;
        this.outbox = outbox;
        this.keyspace = keyspace;
        this.clock = clock;
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (clock.differs() && !underWay && engine.status().role() == MemberRole.LEADER && everybodyUnderstands()) {
            underWay = true;
            Instant time = clock.correct();
            LOG.info("the log's clock is set from={} to={}", clock.now(), time);
            var _ = keyspace.propose(new Command.SetClock(time)).whenComplete((_, _) -> {
                clock.corrected();
                underWay = false;
            });
        }
    }

    private boolean everybodyUnderstands() {
        return engine.group().members().stream()
                .allMatch(member -> member == self || outbox.isUnderstood(member) || engine.isSilent(member, ABSENCE));
    }
}
