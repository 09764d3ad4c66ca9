package io.muster.member.peer;

import io.muster.common.cluster.Feature;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Keeps the metrics of one link current while Raft sends nothing on it, as between followers or to a member that is
/// down. It counts failed connections, and measures the round-trip time with pings. For any thread.
final class LinkProbe {
    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int FRAME_BYTES = 9;

    private final long peer;
    private final PeerLinks links;
    private final PeerTraffic traffic;
    private long lastNanos = System.nanoTime();

    LinkProbe(long peer, PeerLinks links, PeerTraffic traffic) {
        this.peer = peer;
        this.links = links;
        this.traffic = traffic;
    }

    /// Call often while there is a connection.
    synchronized void connected() {
        long now = System.nanoTime();
        if (now - lastNanos >= INTERVAL_NANOS && Feature.LINK_PINGS.isIn(links.versionOf(peer))) {
            lastNanos = now;
            links.sendUrgent(peer, frame(FrameKind.PING, now));
        }
    }

    /// A connection has broken, or an attempt to connect has failed.
    void failed() {
        // Alerts take these failures for a member that is down.
        if (!links.isConnected(peer)) {
            traffic.failed(peer);
        }
    }

    /// Handles a received frame if it is a ping or its response, and tells whether it was. For any thread.
    static boolean takes(long from, ByteBuffer frame, PeerLinks links, PeerTraffic traffic) {
        int start = frame.position();
        if (frame.remaining() != FRAME_BYTES) {
            return false;
        }
        switch (frame.get(start)) {
            case FrameKind.PING -> links.sendUrgent(from, frame(FrameKind.PONG, frame.getLong(start + 1)));
            case FrameKind.PONG -> traffic.roundTrip(from, System.nanoTime() - frame.getLong(start + 1));
            default -> {
                return false;
            }
        }
        return true;
    }

    private static ByteBuffer frame(byte kind, long nanos) {
        return Outbox.newFrame(FRAME_BYTES).put(kind).putLong(nanos).flip();
    }
}
