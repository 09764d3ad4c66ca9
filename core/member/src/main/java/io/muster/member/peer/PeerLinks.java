package io.muster.member.peer;

import io.muster.consensus.Outbox;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A member's links to the other members, for frames in both directions. Every method may be called from any
/// thread, and none but [#close] blocks.
public interface PeerLinks extends AutoCloseable {
    /// Opens links to new members and closes those to former ones.
    ///
    /// @param also members that are to be removed but are still in the Raft group
    void follow(Set<Long> also);

    /// See [Outbox#frameToSend].
    default ByteBuffer frameToSend(int size) {
        return Outbox.newFrame(size);
    }

    /// Sends a frame of `Outbox.newFrame`. Returns false when it was certainly not sent.
    boolean send(long to, ByteBuffer frame);

    /// Sends a small frame ahead of those of [#send], or after them if the member does not support that.
    boolean sendUrgent(long to, ByteBuffer frame);

    /// The search for members that have moved, which the owner must tick.
    PeerSearch search();

    /// Whether there is a connection to send on.
    boolean isConnected(long to);

    /// Whether this member cannot dial the member, and sends on the connection that the member has opened.
    boolean isOneWay(long member);

    /// The highest cluster version that the member supports, as announced on the current connection. It is 0
    /// without a connection, and for builds older than cluster version 1.
    int versionOf(long member);

    /// Whether the last process that responded at the member's peer URL had another cluster ID or member ID, or
    /// had removed this member.
    default boolean isDisplaced(long member) {
        return false;
    }

    /// Whether each other member has responded to a hello or has proved unreachable, and so could report a removal.
    default boolean hasCalledAll() {
        return true;
    }

    /// What the member's links to this one show.
    default CallingPeer caller(long member) {
        return CallingPeer.UNKNOWN;
    }

    /// The removed members that keep connecting.
    default List<Long> removedCallers() {
        return List.of();
    }

    /// Asks a member for its figures by peer HTTP, or over the link if it [#isOneWay] or has moved.
    /// Completes within a few seconds; empty without a response.
    default CompletableFuture<Optional<MemberFigures>> figuresOf(long member) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /// Asks a member about its clients, over the link. Completes within a few seconds; empty without a response.
    default CompletableFuture<Optional<String>> clientsOf(long member, String question) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /// Sends this member's statement about its side of a split cluster to whoever responds at the member's peer URLs.
    /// Completes within a few seconds with that process's statement; empty if it makes none. A member that
    /// [#isOneWay] gets it over the link.
    CompletableFuture<Optional<String>> compareSides(MemberInfo member, String statement);

    @Override
    void close();
}
