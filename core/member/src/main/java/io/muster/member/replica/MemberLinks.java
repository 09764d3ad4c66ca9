package io.muster.member.replica;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.consensus.Outbox;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.peer.CallingPeer;
import io.muster.member.peer.FrameReceiver;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.PeerLinks;
import io.muster.member.peer.PeerNetwork;
import io.muster.member.peer.PeerSearch;
import io.muster.member.peer.PeerSettings;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A member's links to the other members. They open after the engine exists; frames sent earlier are lost.
///
/// A member that does not support the cluster version counts as disconnected, so it gets nothing that it cannot
/// read and does not join the Raft group.
public final class MemberLinks implements Outbox {
    private final IntSupplier clusterVersion;
    private final UrgentFrames urgent;
    private volatile @Nullable PeerLinks links;
    private volatile Set<Long> excluded = Set.of();
    private volatile boolean muted;
    private volatile boolean fenced;
    private volatile boolean besideCopy;
    private volatile LongPredicate waiting = _ -> false;

    public MemberLinks(IntSupplier clusterVersion, LongSupplier nanoTime) {
        this.urgent = new UrgentFrames(nanoTime);
        this.clusterVersion = clusterVersion;
    }

    public void open(PeerNetwork network, PeerSettings settings, FrameReceiver receiver, MeterRegistry meters) {
        links = network.connect(settings, receiver, meters);
    }

    /// See [PeerLinks#search]. Call only once the links are open.
    public PeerSearch search() {
        return Objects.requireNonNull(links).search();
    }

    /// See [PeerLinks#follow].
    public void follow(Set<Long> members) {
        PeerLinks open = links;
        if (open != null) {
            open.follow(members);
        }
    }

    /// Treats exactly these members as disconnected, because they belong to other histories.
    public void exclude(Set<Long> members) {
        excluded = members;
    }

    /// Treats the members that only wait for their repair as disconnected. Frames still reach them.
    public void discount(LongPredicate waitingMembers) {
        waiting = waitingMembers;
    }

    /// Drops all further frames, so that this member counts for no quorum.
    public void mute() {
        muted = true;
    }

    /// Like [#mute], for as long as this member is fenced.
    public void setFenced(boolean isFenced) {
        fenced = isFenced;
    }

    /// Like [#mute], for as long as [PeerSearch#isBesideCopy].
    public void setBesideCopy(boolean isBesideCopy) {
        besideCopy = isBesideCopy;
    }

    /// See [PeerLinks#isDisplaced].
    public boolean isDisplaced(long member) {
        PeerLinks open = links;
        return open != null && open.isDisplaced(member);
    }

    /// Whether there is a connection, even to a member that counts as disconnected.
    public boolean isUp(long member) {
        PeerLinks open = links;
        return open != null && open.isConnected(member);
    }

    /// See [PeerLinks#isOneWay].
    public boolean isOneWay(long member) {
        PeerLinks open = links;
        return open != null && open.isOneWay(member);
    }

    /// See [PeerLinks#figuresOf].
    public CompletableFuture<Optional<MemberFigures>> figuresOf(long member) {
        PeerLinks open = links;
        return open == null ? CompletableFuture.completedFuture(Optional.empty()) : open.figuresOf(member);
    }

    /// See [PeerLinks#clientsOf].
    public CompletableFuture<Optional<String>> clientsOf(long member, String question) {
        PeerLinks open = links;
        return open == null ? CompletableFuture.completedFuture(Optional.empty()) : open.clientsOf(member, question);
    }

    /// See [PeerLinks#hasCalledAll].
    public boolean hasCalledAll() {
        PeerLinks open = links;
        return open != null && open.hasCalledAll();
    }

    /// See [PeerLinks#caller].
    public CallingPeer caller(long member) {
        PeerLinks open = links;
        return open == null ? CallingPeer.UNKNOWN : open.caller(member);
    }

    /// See [PeerLinks#removedCallers].
    public List<Long> removedCallers() {
        PeerLinks open = links;
        return open == null ? List.of() : open.removedCallers();
    }

    /// See [PeerLinks#compareSides]. It also works while the links are muted.
    public CompletableFuture<Optional<String>> compareSides(MemberInfo member, String statement) {
        PeerLinks open = links;
        return open == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : open.compareSides(member, statement);
    }

    public void close() {
        PeerLinks open = links;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public ByteBuffer frameToSend(int size) {
        PeerLinks open = links;
        return open == null ? Outbox.newFrame(size) : open.frameToSend(size);
    }

    @Override
    public boolean send(long to, ByteBuffer frame) {
        PeerLinks open = links;
        return open != null
                && !muted
                && !fenced
                && !besideCopy
                && isAdmitted(to)
                && (urgent.isUrgent(to, frame) ? open.sendUrgent(to, frame) : open.send(to, frame));
    }

    @Override
    public boolean isConnected(long to) {
        PeerLinks open = links;
        return open != null && open.isConnected(to) && isAdmitted(to) && !waiting.test(to);
    }

    @Override
    public int versionOf(long member) {
        PeerLinks open = links;
        return open == null || isExcluded(member) ? 0 : open.versionOf(member);
    }

    private boolean isAdmitted(long member) {
        int version = clusterVersion.getAsInt();
        return version == ClusterRecord.FIRST_VERSION ? !isExcluded(member) : versionOf(member) >= version;
    }

    private boolean isExcluded(long member) {
        return !excluded.isEmpty() && excluded.contains(member);
    }
}
