package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.muster.host.loop.EventLoop;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Keeps a planned pause of a member's process, such as a full garbage collection, from causing an election. The
/// member stops its engine's clock, and the others count it as alive. That commits no entry and confirms no read.
/// May be used from any thread.
public final class AnnouncedPauses {
    private static final int CLUSTER_VERSION = 4;
    // The member may die during its pause.
    private static final int MAX_ELECTION_TIMEOUTS = 10;

    private final EngineNode node;
    private final EngineClock clock;
    private final EngineSettings settings;
    private final EventLoop loop;
    private final Outbox outbox;
    // For the engine's thread.
    private final Map<Long, PeerPause> paused = new HashMap<>();

    private record PeerPause(int term, long endMillis) {}

    AnnouncedPauses(EngineNode node, EngineClock clock, EngineSettings settings, EventLoop loop, Outbox outbox) {
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.loop = loop;
        this.outbox = outbox;
    }

    /// Runs work that stops all threads of this process.
    public synchronized void run(Runnable work) {
        announce(true);
        clock.stop();
        try {
            work.run();
        } finally {
            clock.resume();
            announce(false);
        }
    }

    /// Handles the content of a [FrameKind#PAUSE].
    public void received(long from, ByteBuffer frame) {
        int term = frame.getInt();
        boolean begins = frame.get() == 1;
        loop.execute(() -> {
            long limit = MAX_ELECTION_TIMEOUTS * clock.engineMillis(settings.election());
            PeerPause pause = new PeerPause(term, clock.millis() + (begins ? limit : 0));
            paused.put(from, pause);
            keepAlive(from, pause);
        });
    }

    private void keepAlive(long member, PeerPause pause) {
        if (pause.equals(paused.get(member)) && pause.term == node.term() && clock.millis() < pause.endMillis) {
            node.heartbeatReceived(new MemberEndpoint(member), clock.millis());
            loop.schedule(() -> keepAlive(member, pause), clock.heartbeatNanos());
        } else {
            paused.remove(member, pause);
        }
    }

    private void announce(boolean begins) {
        for (RaftEndpoint member :
                AbsentVoter.without(node.node().getCommittedMembers().getMembers())) {
            long id = MemberEndpoint.idOf(member);
            if (!member.equals(node.self()) && outbox.versionOf(id) >= CLUSTER_VERSION) {
                outbox.send(
                        id,
                        Outbox.newFrame(6)
                                .put(FrameKind.PAUSE)
                                .putInt(node.node().getTerm().getTerm())
                                .put((byte) (begins ? 1 : 0))
                                .flip());
            }
        }
    }
}
