package io.muster.keyspace.server.raft;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.keyspace.server.peer.FrameReceiver;
import io.muster.keyspace.server.peer.PeerLinks;
import io.muster.keyspace.server.peer.PeerNetwork;
import io.muster.keyspace.server.peer.PeerSettings;
import io.muster.keyspace.server.raft.engine.Outbox;
import java.nio.ByteBuffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A member's links to the other members. They open after the engine exists; frames sent earlier are lost.
final class MemberLinks implements Outbox {
    private volatile @Nullable PeerLinks links;

    void open(PeerNetwork network, PeerSettings settings, FrameReceiver receiver, MeterRegistry meters) {
        links = network.connect(settings, receiver, meters);
    }

    /// See [PeerLinks#follow].
    void follow(Set<Long> members) {
        PeerLinks open = links;
        if (open != null) {
            open.follow(members);
        }
    }

    void close() {
        PeerLinks open = links;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public boolean send(long to, ByteBuffer frame) {
        PeerLinks open = links;
        return open != null && open.send(to, frame);
    }

    @Override
    public boolean isConnected(long to) {
        PeerLinks open = links;
        return open != null && open.isConnected(to);
    }

    @Override
    public boolean isUnderstood(long by) {
        PeerLinks open = links;
        return open != null && open.isUnderstood(by);
    }
}
