package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.muster.host.loop.EventLoop;
import org.jspecify.annotations.Nullable;

/// Lets an election last until slow disks have stored their votes. A vote takes two fsyncs, so it could otherwise come
/// too late in every term. For the engine's thread.
///
/// It lasts while a [SlowDiskHeartbeat] arrives, except from the last leader in its own term, whose stall must not
/// delay its replacement.
final class SlowVoters {
    private final EngineNode node;
    private final EngineClock clock;
    private final EngineSettings settings;
    private final EventLoop loop;
    private int lastTermWithLeader;
    private @Nullable RaftEndpoint lastLeader;
    private long waitUntilMillis;

    SlowVoters(EngineNode node, EngineClock clock, EngineSettings settings, EventLoop loop) {
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.loop = loop;
        this.lastTermWithLeader = node.term();
    }

    /// Call once per heartbeat interval.
    void tick() {
        if (node.leader() != null) {
            lastTermWithLeader = node.term();
            lastLeader = node.leader();
        }
    }

    /// Call when another member reports that it waits for its disk in this term.
    void reported(long from, int term) {
        // A voter reports its former term until it has stored the new one.
        if (term > lastTermWithLeader
                || (node.term() > lastTermWithLeader && !new MemberEndpoint(from).equals(lastLeader))) {
            waitUntilMillis = clock.millis() + clock.engineMillis(settings.election()) / 2;
        }
    }

    /// Whether this member should neither end its election nor start another.
    boolean areVoting() {
        return node.leader() == null && clock.millis() < waitUntilMillis;
    }

    /// The task to run instead of one that ends an election.
    Runnable afterTheirVotes(Runnable task) {
        return () -> {
            if (areVoting()) {
                loop.schedule(afterTheirVotes(task), settings.heartbeat().toNanos());
            } else {
                task.run();
            }
        };
    }
}
