package io.muster.member;

import io.muster.consensus.MemberRole;
import io.muster.consensus.RaftEngine;
import io.muster.keyspace.Command;
import io.muster.member.membership.VersionRaiser;
import io.muster.member.replica.LogClock;
import io.muster.member.replica.ReplicatedKeyspace;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The correction of the log's clock by the leader's. The two differ when the leader's clock was corrected,
/// or when an earlier leader's clock was wrong.
final class ClockSetter {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSetter.class);

    private final RaftEngine engine;
    private final VersionRaiser versions;
    private final ReplicatedKeyspace keyspace;
    private final LogClock clock;
    private volatile boolean underWay;

    ClockSetter(RaftEngine engine, VersionRaiser versions, ReplicatedKeyspace keyspace, LogClock clock) {
        this.engine = engine;
        this.versions = versions;
        this.keyspace = keyspace;
        this.clock = clock;
    }

    /// Call often, on the engine's thread.
    void tick() {
        if (clock.differs()
                && !underWay
                && engine.status().role() == MemberRole.LEADER
                && versions.allSupportFirstVersion()) {
            underWay = true;
            Instant time = clock.correct();
            LOG.info("the log's clock is set from={} to={}", clock.now(), time);
            var _ = keyspace.propose(new Command.SetClock(time)).whenComplete((_, _) -> {
                clock.corrected();
                underWay = false;
            });
        }
    }
}
