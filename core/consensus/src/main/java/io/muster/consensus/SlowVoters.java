package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteResponse;
import io.muster.host.loop.EventLoop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Lets an election last until slow disks have stored their votes. A vote takes two fsyncs, so it could otherwise come
/// too late in every term. For the engine's thread.
///
/// It lasts while a [SlowDiskHeartbeat] arrives, except from the last leader in its own term, whose stall must not
/// delay its replacement. A candidate does not wait if the voters that responded without such a heartbeat are a
/// quorum: their vote is split, and they can repeat it by themselves.
final class SlowVoters {
    private final EngineNode node;
    private final EngineClock clock;
    private final EngineSettings settings;
    private final EventLoop loop;
    private final Set<RaftEndpoint> slow = new HashSet<>();
    private final Map<RaftEndpoint, Integer> respondedInTerm = new HashMap<>();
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
            slow.clear();
            respondedInTerm.clear();
        }
    }

    /// Call when another member reports that it waits for its disk in this term.
    void reported(long from, int term) {
        slow.add(new MemberEndpoint(from));
        // A voter reports its former term until it has stored the new one.
        if (term > lastTermWithLeader
                || (node.term() > lastTermWithLeader && !new MemberEndpoint(from).equals(lastLeader))) {
            waitUntilMillis = clock.millis() + clock.engineMillis(settings.election()) / 2;
        }
    }

    /// Call with each message from another member.
    void heard(RaftMessage message) {
        if (message instanceof VoteResponse) {
            respondedInTerm.put(message.getSender(), message.getTerm());
        }
    }

    /// Whether this member should neither end its election nor start another.
    boolean areVoting() {
        return node.leader() == null && clock.millis() < waitUntilMillis && !fastQuorumResponded();
    }

    private boolean fastQuorumResponded() {
        List<RaftEndpoint> others = AbsentVoter.without(node.otherVoters());
        long fast = others.stream()
                .filter(voter -> !slow.contains(voter) && respondedInTerm.getOrDefault(voter, -1) == node.term())
                .count();
        return 1 + fast > (1 + others.size()) / 2;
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
