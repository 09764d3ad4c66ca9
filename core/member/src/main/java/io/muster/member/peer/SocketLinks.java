package io.muster.member.peer;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.consensus.FrameKind;
import io.muster.http.server.FileDescriptors;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The links to the other members, for frames in both directions.
///
/// There is one connection per direction between two members, opened by the sender. [#follow] opens and
/// closes links when the members change. A member of this cluster that this one does not know is accepted
/// too, and gets its responses at the addresses in its hello. It may have been added, and may even lead,
/// while this member was away.
///
/// Socket buffers and relays may hold seconds of a connection's bytes, so no order in the sender's queue could keep
/// heartbeats timely. Urgent frames therefore take the return path of the other member's connection ([ReturnWriter]).
public final class SocketLinks implements PeerLinks {
    /// The most links to members that this one does not know.
    static final int STRANGERS_MAX = FileDescriptors.ofProcess().unknownPeers();

    private final PeerSettings settings;
    private final FrameFilter filter;
    private final FrameReceiver receiver;
    private final PeerTraffic traffic;
    private final RemovalNotices removal;
    private final LinkAcceptor acceptor = new LinkAcceptor(this);
    private final @Nullable PeerListener listener;
    private final Map<Long, OutboundLink> links = new ConcurrentHashMap<>();
    private final Map<Long, List<String>> toldUrls = new ConcurrentHashMap<>();
    private final Set<Long> displaced = ConcurrentHashMap.newKeySet();
    private final RemovedCallers removedCallers = new RemovedCallers();
    private final SideCalls sideCalls;
    private boolean closed;

    /// See [PeerNetwork#connect].
    public SocketLinks(PeerSettings settings, FrameFilter filter, FrameReceiver receiver, MeterRegistry meters) {
        this.settings = settings;
        this.filter = filter;
        this.receiver = receiver;
        this.traffic = new PeerTraffic(settings.selfId(), meters);
        this.removal = new RemovalNotices(settings.cluster(), settings.selfId());
        this.sideCalls = new SideCalls(settings.port().calling());
        this.listener = settings.port().listen().isEmpty() ? null : PeerListener.open(settings, acceptor);
        follow(Set.of());
    }

    @Override
    public synchronized void follow(Set<Long> also) {
        if (closed) {
            return;
        }
        Set<Long> known = new HashSet<>(also);
        settings.cluster().members().forEach(member -> known.add(member.id()));
        known.remove(settings.selfId());
        toldUrls.keySet().removeIf(id -> settings.cluster().isGone(id));
        known.forEach(this::reach);
        for (long id : List.copyOf(links.keySet())) {
            if (!known.contains(id) && !toldUrls.containsKey(id)) {
                leave(id);
            }
        }
    }

    @Override
    public boolean send(long to, ByteBuffer frame) {
        OutboundLink link = links.get(to);
        int bytes = frame.remaining();
        boolean sent = link != null && filter.passes(settings.selfId(), to) && link.send(frame);
        if (sent) {
            traffic.sent(to, bytes);
        } else if (link != null) {
            traffic.failed(to);
        }
        return sent;
    }

    @Override
    public boolean sendUrgent(long to, ByteBuffer frame) {
        int bytes = frame.remaining();
        // A member that gets no other frames must not take this one for reachable.
        if (isConnected(to) && filter.passes(settings.selfId(), to) && acceptor.sendBack(to, frame)) {
            traffic.sent(to, bytes);
            return true;
        }
        return send(to, frame);
    }

    @Override
    public boolean isConnected(long to) {
        OutboundLink link = links.get(to);
        return link != null && link.isConnected();
    }

    @Override
    public int versionOf(long member) {
        OutboundLink link = links.get(member);
        return link == null ? 0 : link.version();
    }

    @Override
    public boolean isDisplaced(long member) {
        return displaced.contains(member);
    }

    @Override
    public boolean hasCalledAll() {
        return links.values().stream().allMatch(OutboundLink::hasCalled);
    }

    @Override
    public CallingPeer caller(long member) {
        return acceptor.caller(member);
    }

    @Override
    public List<Long> removedCallers() {
        return removedCallers.at(System.nanoTime());
    }

    @Override
    public CompletableFuture<Optional<String>> compareSides(MemberInfo member, String statement) {
        return sideCalls.call(member, statement);
    }

    @Override
    public void close() {
        sideCalls.close();
        synchronized (this) {
            closed = true;
            links.values().forEach(OutboundLink::close);
        }
        if (listener != null) {
            listener.close();
        }
    }

    /// The reason for refusing a hello; empty when it is accepted.
    String objection(Hello hello) {
        String objection = hello.objection(settings.clusterId(), settings.selfId());
        if (!objection.isEmpty()) {
            return objection;
        }
        if (hello.from() == settings.selfId()) {
            return "claims to be member " + Long.toHexString(hello.from()) + ", which is this one";
        }
        if (settings.cluster().isGone(hello.from())) {
            removedCallers.called(hello.from(), System.nanoTime());
            return "has been permanently removed from the cluster";
        }
        if (isOutdated(hello.from())) {
            return "does not support cluster version " + settings.cluster().version()
                    + "; upgrade Muster on it, and do not set --max-cluster-version below that";
        }
        return welcome(hello)
                ? ""
                : "is member " + Long.toHexString(hello.from()) + ", which the cluster does not know";
    }

    int supportedVersion() {
        return settings.cluster().supportedVersion();
    }

    boolean isGone(Hello hello) {
        return hello.objection(settings.clusterId(), settings.selfId()).isEmpty()
                && settings.cluster().isGone(hello.from());
    }

    FrameReceiver newReceiver() {
        return receiver.forConnection();
    }

    void received(long from, ByteBuffer frame, FrameReceiver ofConnection) {
        ByteBuffer greeting = Greeting.contentOf(frame);
        if (greeting != null) {
            ofConnection.onGreeting(from, greeting);
            return;
        }
        traffic.received(from, 4 + frame.remaining());
        if (links.containsKey(from)
                && filter.passes(from, settings.selfId())
                && !LinkProbe.takes(from, frame, this, traffic)) {
            ofConnection.onFrame(from, frame);
        }
    }

    private Consumer<ByteBuffer> newReturnReceiver(long from) {
        FrameReceiver ofConnection = receiver.forReturnPath();
        // The sender has shown no client certificate on this connection, so it may not propose or append.
        return frame -> {
            int start = frame.position();
            if (FrameKind.isUrgent(frame.get(start))
                    || (frame.remaining() > 1 && FrameKind.isFollowerResponse(frame, start))) {
                received(from, frame, ofConnection);
            }
        };
    }

    private synchronized boolean welcome(Hello hello) {
        OutboundLink back = links.get(hello.from());
        if (closed || (back == null && strangers() >= STRANGERS_MAX)) {
            return false;
        }
        toldUrls.put(hello.from(), hello.peerUrls());
        reach(hello.from());
        if (back != null) {
            back.nudge();
        }
        return true;
    }

    private boolean isOutdated(long id) {
        int version = settings.cluster().version();
        return version > ClusterRecord.FIRST_VERSION && isConnected(id) && versionOf(id) < version;
    }

    // A hello has no version, so the member was accepted. When it connects again, it is told the remedy.
    private void closeIfOutdated(long id) {
        if (isOutdated(id)) {
            acceptor.close(id);
        }
    }

    private long strangers() {
        return toldUrls.keySet().stream().filter(id -> knownUrls(id).isEmpty()).count();
    }

    private void reach(long id) {
        if (!links.containsKey(id)) {
            OutboundLink link = linkTo(id);
            links.put(id, link);
            traffic.reach(settings.selfId(), id, link);
            link.start();
        }
    }

    private void leave(long id) {
        OutboundLink link = links.remove(id);
        if (link != null) {
            link.close();
            traffic.leave(id);
        }
        displaced.remove(id);
        acceptor.close(id);
    }

    private OutboundLink linkTo(long id) {
        try {
            LinkDialer dialler = new LinkDialer(
                    () -> hello(id),
                    (reason, verdict) -> responded(id, verdict, reason),
                    settings.port().calling());
            return new OutboundLink(
                    id,
                    links::size,
                    dialler,
                    new LinkProbe(id, this, traffic),
                    () -> peerUrls(id),
                    settings.patience(),
                    () -> closeIfOutdated(id),
                    receiver::greeting,
                    () -> newReturnReceiver(id));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a selector for a peer link", e);
        }
    }

    private void responded(long id, int verdict, String reason) {
        if (verdict == Hello.GONE || Hello.isMisdirected(reason)) {
            displaced.add(id);
        } else {
            displaced.remove(id);
        }
        removal.received(id, verdict);
    }

    private Hello hello(long to) {
        return new Hello(Hello.FORMAT, settings.clusterId(), settings.selfId(), to, knownUrls(settings.selfId()));
    }

    // The committed addresses come first. If the member has moved while this one was away, its own hello has
    // newer ones.
    private List<String> peerUrls(long id) {
        Set<String> urls = new LinkedHashSet<>(knownUrls(id));
        urls.addAll(toldUrls.getOrDefault(id, List.of()));
        return List.copyOf(urls);
    }

    private List<String> knownUrls(long id) {
        return settings.cluster().peerUrls(id);
    }
}
