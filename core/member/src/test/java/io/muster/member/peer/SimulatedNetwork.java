package io.muster.member.peer;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.cluster.Feature;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The network between members in a simulated world. As with TCP, frames arrive in order or not at all, lost
/// packets cost time, and a connection breaks when nothing gets through for a while. What is sent on which
/// connection, and which process counts as a member, is decided by the [PeerRoute]s of production.
///
/// Faults name machines. A peer URL leads to the machine that took it last, until that takes another.
public final class SimulatedNetwork {
    private static final long DIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Timeline timeline;
    private final RandomGenerator random;
    private final Observer observer;
    private final Map<Long, Links> running = new TreeMap<>();
    // Firewalls by machine: whether packets are dropped instead of rejected.
    private final Map<Long, Boolean> closedPorts = new HashMap<>();
    private final Map<Long, Boolean> blockedDialers = new HashMap<>();
    private final Map<String, Long> listeners = new HashMap<>();
    private final Set<String> foreignUrls = new HashSet<>();
    private final Set<Way> cut = new HashSet<>();
    private final Map<Way, Long> slow = new HashMap<>();
    private final Map<Long, Integer> bytesASecond = new HashMap<>();
    private int usualNanos = 500_000;
    private long processes;
    private long frames;

    /// One direction between two machines.
    private record Way(long from, long to) {}

    /// Sees the frames of members.
    public interface Observer {
        /// A machine sends a frame.
        void sends(long from, ByteBuffer frame);

        /// The member on one machine accepts a frame that another machine has sent.
        void accepts(long from, long to, ByteBuffer frame);

        /// It accepts one after a frame that was sent later, and that was not urgent.
        void reordered(long from, long to);
    }

    public SimulatedNetwork(Timeline timeline, RandomGenerator random, Observer observer) {
        this.timeline = timeline;
        this.random = random;
        this.observer = observer;
    }

    /// The network as a process sees it.
    ///
    /// @param address the machine whose IP address it has; another one if they share it
    /// @param url the peer URL that leads to its machine
    public PeerNetwork of(SimulatedProcess process, long machine, long address, String url) {
        place(machine, url);
        String source = "10.0.0." + address;
        return new PeerNetwork() {
            @Override
            public PeerLinks connect(PeerSettings settings, FrameReceiver receiver, MeterRegistry meters) {
                Links links = new Links(process, machine, source, settings, receiver);
                running.put(machine, links);
                links.follow(Set.of());
                timeline.after(random.nextLong(DIAL_NANOS), links::dial);
                return links;
            }

            @Override
            public List<String> localAddresses() {
                return List.of(source);
            }
        };
    }

    /// Gives a machine a peer URL in place of its earlier one, also while no member runs there.
    public void place(long machine, String url) {
        listeners.values().remove(machine);
        listeners.put(url, machine);
    }

    /// Lets a server with a foreign CA listen at a URL without a machine, or stops that server.
    public void setForeign(String url, boolean listens) {
        boolean _ = listens ? foreignUrls.add(url) : foreignUrls.remove(url);
    }

    public OptionalLong machineAt(String url) {
        Long machine = listeners.get(url);
        return machine == null ? OptionalLong.empty() : OptionalLong.of(machine);
    }

    /// Blocks all connections that others open to a machine, including the present ones.
    ///
    /// @param silently whether packets are dropped instead of rejected
    public void closePort(long machine, boolean silently) {
        closedPorts.put(machine, silently);
    }

    /// Blocks all connections that a machine opens, as [#closePort] does.
    public void blockDialling(long machine, boolean silently) {
        blockedDialers.put(machine, silently);
    }

    /// Lets nothing through in this direction.
    public void cut(long from, long to) {
        cut.add(new Way(from, to));
    }

    /// Delays all that is sent in this direction.
    public void delay(long from, long to, long nanos) {
        slow.put(new Way(from, to), nanos);
    }

    /// Limits the rate of each link to a member.
    public void throttle(long to, int bytes) {
        bytesASecond.put(to, bytes);
    }

    /// Lets each frame take up to so long.
    public void takes(int nanos) {
        usualNanos = nanos;
    }

    /// Ends all cuts, firewalls, delays and limits.
    public void heal() {
        cut.clear();
        closedPorts.clear();
        blockedDialers.clear();
        slow.clear();
        bytesASecond.clear();
    }

    /// Whether the injected faults let two members exchange frames. A connection whose packets a firewall
    /// drops prevents that until its timeout, because its dialer cannot tell it from a slow one.
    public boolean connects(long one, long other) {
        return canConnect(one, other) && !awaitsTimeout(one, other) && !awaitsTimeout(other, one);
    }

    /// Whether two members can exchange frames once such connections have timed out.
    public boolean canConnect(long one, long other) {
        return (supportsOneWay(one) && supportsOneWay(other))
                ? mayDial(one, other) || mayDial(other, one)
                : mayDial(one, other) && mayDial(other, one);
    }

    /// Whether a member holds a connection whose packets a firewall drops.
    public boolean awaitsTimeout(long from, long to) {
        Links links = at(from);
        return links != null
                && Boolean.TRUE.equals(firewallBetween(from, to))
                && links.dialled.values().stream().anyMatch(each -> each.acceptor.links.machine == to);
    }

    private boolean supportsOneWay(long machine) {
        Links links = at(machine);
        return links != null
                && Feature.SINGLE_CONNECTION.isIn(links.settings.cluster().supportedVersion());
    }

    /// Whether the injected faults let one machine open a connection to another.
    public boolean mayDial(long from, long to) {
        return passes(from, to) && passes(to, from) && firewallBetween(from, to) == null;
    }

    private @Nullable Boolean firewallBetween(long from, long to) {
        return closedPorts.getOrDefault(to, blockedDialers.get(from));
    }

    /// The longest time for a frame of this size in each direction.
    public long roundTripNanos(long one, long other, int bytes) {
        return transitNanos(new Way(one, other), bytes) + transitNanos(new Way(other, one), bytes);
    }

    /// Whether the rate of the links to a member is limited.
    public boolean isThrottled(long to) {
        return bytesASecond.containsKey(to);
    }

    private long transitNanos(Way way, int bytes) {
        Integer rate = bytesASecond.get(way.to());
        return usualNanos + slow.getOrDefault(way, 0L) + (rate == null ? 0 : TimeUnit.SECONDS.toNanos(bytes) / rate);
    }

    private boolean passes(long from, long to) {
        return !cut.contains(new Way(from, to));
    }

    private @Nullable Links at(String url) {
        Long machine = listeners.get(url);
        return machine == null ? null : at(machine);
    }

    private @Nullable Links at(long id) {
        Links there = running.get(id);
        return there == null || there.process.isEnded() || there.closed ? null : there;
    }

    /// One process's ends of its connections.
    private final class Links implements PeerLinks, PeerSearch.Transport {
        private final SimulatedProcess process;
        private final long machine;
        private final String address;
        private final PeerSettings settings;
        private final RemovalNotices removal;
        private final PeerSearch search;
        private final PeerRoute.Setup setup;
        private final Map<Long, PeerRoute> routes = new TreeMap<>();
        private final Map<Long, Connection> dialled = new TreeMap<>();
        private final List<Connection> calls = new ArrayList<>();
        private final Set<Long> told = new TreeSet<>();
        private final Set<Long> displaced = new HashSet<>();
        // By sending process, the number of the last frame that was received in order.
        private final Map<Links, Long> received = new HashMap<>();
        // Of the frame that is being received. Its number is 0 if it may overtake others.
        private Links sender = this;
        private long number;
        private int attempts;
        private boolean closed;

        Links(SimulatedProcess process, long machine, String address, PeerSettings settings, FrameReceiver receiver) {
            this.process = process;
            this.machine = machine;
            this.address = address;
            this.settings = settings;
            this.removal = new RemovalNotices(settings.cluster(), settings.selfId());
            this.search = new PeerSearch(settings, ++processes, this, Runnable::run);
            this.setup = new PeerRoute.Setup(
                    settings,
                    processes,
                    search,
                    receiver,
                    this::deliver,
                    routes::size,
                    Runnable::run,
                    from -> removal.received(from, Hello.GONE));
        }

        @Override
        public void follow(Set<Long> also) {
            Set<Long> known = new TreeSet<>(also);
            settings.cluster().members().forEach(member -> known.add(member.id()));
            known.remove(settings.selfId());
            told.removeIf(id -> settings.cluster().isGone(id));
            known.forEach(this::routeTo);
            for (long id : List.copyOf(routes.keySet())) {
                if (!known.contains(id) && !told.contains(id)) {
                    leave(id);
                }
            }
        }

        private PeerRoute routeTo(long id) {
            return routes.computeIfAbsent(id, _ -> new PeerRoute(id, setup));
        }

        private void leave(long id) {
            PeerRoute route = routes.remove(id);
            search.forget(id);
            if (route != null && settings.cluster().isGone(id)) {
                route.reportRemoval();
            }
            Optional.ofNullable(dialled.remove(id)).ifPresent(connection -> connection.dialer.close());
            calls.stream()
                    .filter(call -> call.dialer.links.settings.selfId() == id)
                    .forEach(call -> call.acceptor.close());
        }

        @Override
        public boolean send(long to, ByteBuffer frame) {
            PeerRoute route = routes.get(to);
            return route != null && route.send(frame);
        }

        @Override
        public boolean sendUrgent(long to, ByteBuffer frame) {
            PeerRoute route = routes.get(to);
            return route != null && route.sendUrgent(frame);
        }

        @Override
        public boolean isConnected(long to) {
            PeerRoute route = routes.get(to);
            return route != null && route.isConnected();
        }

        @Override
        public PeerSearch search() {
            return search;
        }

        @Override
        public Optional<AddressReport.Seen> counted(long member) {
            return Optional.ofNullable(routes.get(member)).flatMap(PeerRoute::counted);
        }

        // An address without a machine drops packets.
        @Override
        public CompletableFuture<AddressReply> exchange(String url, AddressReport own) {
            CompletableFuture<AddressReply> response = new CompletableFuture<>();
            timeline.after(usualNanos, () -> {
                Long target = listeners.get(url);
                Links there = at(url);
                if (foreignUrls.contains(url)) {
                    response.complete(new AddressReply.Foreign("unknown authority"));
                } else if (hasEnded() || target == null || (target != machine && !mayDial(machine, target))) {
                    timeline.after(CONNECT_NANOS, () -> response.complete(new AddressReply.Absent()));
                } else if (there == null) {
                    response.complete(new AddressReply.Absent());
                } else if (there.process.isPaused()) {
                    timeline.after(2 * CONNECT_NANOS, () -> response.complete(new AddressReply.Unclear("it hangs")));
                } else {
                    AddressReply reply = new AddressReply.Found(there.search.respond(own));
                    timeline.after(usualNanos, () -> response.complete(reply));
                }
            });
            return response;
        }

        @Override
        public boolean isOneWay(long member) {
            PeerRoute route = routes.get(member);
            return route != null && route.isOneWay();
        }

        @Override
        public int versionOf(long member) {
            PeerRoute route = routes.get(member);
            return route == null ? 0 : route.version();
        }

        @Override
        public CallingPeer caller(long member) {
            return calls.stream()
                    .filter(call -> call.dialer.links.settings.selfId() == member && !call.acceptor.closed)
                    .map(call -> new CallingPeer(call.dialer.links.address, 0))
                    .findFirst()
                    .orElse(CallingPeer.UNKNOWN);
        }

        @Override
        public boolean isDisplaced(long member) {
            return displaced.contains(member) && !isOneWay(member);
        }

        @Override
        public CompletableFuture<Optional<MemberFigures>> figuresOf(long member) {
            CompletableFuture<Optional<MemberFigures>> response = new CompletableFuture<>();
            process.after(usualNanos, () -> {
                Optional<MemberFigures> theirs = Stream.concat(
                                Stream.ofNullable(dialled.get(member)).map(each -> each.acceptor.links),
                                calls.stream().filter(_ -> isOneWay(member)).map(call -> call.dialer.links))
                        .filter(there -> there.settings.selfId() == member && !there.hasEnded())
                        .filter(there -> canConnect(machine, there.machine) && !there.process.isPaused())
                        .findFirst()
                        .map(there -> there.settings.cluster().figures());
                process.after(theirs.isPresent() ? usualNanos : CONNECT_NANOS, () -> response.complete(theirs));
            });
            return response;
        }

        @Override
        public CompletableFuture<Optional<String>> compareSides(MemberInfo member, String statement) {
            CompletableFuture<Optional<String>> response = new CompletableFuture<>();
            process.after(usualNanos, () -> {
                Links there = member.peerUrls().isEmpty()
                        ? null
                        : at(member.peerUrls().getFirst());
                boolean open = there != null
                        && (mayDial(machine, there.machine)
                                || (isOneWay(member.id()) && mayDial(there.machine, machine)));
                Optional<String> theirs = there != null && open && !there.process.isPaused()
                        ? there.settings.cluster().compareSides(statement)
                        : Optional.empty();
                process.after(usualNanos, () -> response.complete(theirs));
            });
            return response;
        }

        @Override
        public void close() {
            closed = true;
        }

        private boolean hasEnded() {
            return closed || process.isEnded();
        }

        private void dial() {
            if (hasEnded()) {
                return;
            }
            if (!process.isPaused()) {
                attempts++;
                calls.removeIf(call -> !call.keepCall());
                dialled.values().removeIf(connection -> !connection.keepDialled());
                for (long id : List.copyOf(routes.keySet())) {
                    if (!dialled.containsKey(id)) {
                        dial(id);
                    }
                }
                routes.values().forEach(PeerRoute::refresh);
            }
            timeline.after(DIAL_NANOS + random.nextLong(DIAL_NANOS), this::dial);
        }

        private void dial(long to) {
            List<String> urls = routeTo(to).urlsToDial();
            String url = urls.isEmpty() ? "" : urls.get(attempts % urls.size());
            Links there = at(url);
            if (there == null
                    || there.settings.selfId() != to
                    || there.settings.clusterId() != settings.clusterId()
                    || !mayDial(machine, there.machine)
                    || there.process.isPaused()) {
                return;
            }
            if (there.settings.cluster().isGone(settings.selfId())) {
                if (search.mayReportRemoval(to, url)) {
                    displaced.add(to);
                    removal.received(to, Hello.GONE);
                }
                return;
            }
            displaced.remove(to);
            removal.received(to, Hello.WELCOME);
            there.told.add(settings.selfId());
            there.search.told(settings.selfId(), search.ownUrls());
            Connection connection = new Connection(this, there, url);
            dialled.put(to, connection);
            there.calls.add(connection);
        }

        private void deliver(long from, ByteBuffer frame, FrameReceiver receiver) {
            if (routes.containsKey(from)) {
                if (number != 0
                        && !PeerRoute.mayOvertake(frame)
                        && received.merge(sender, number, Math::max) != number) {
                    observer.reordered(sender.machine, machine);
                }
                observer.accepts(sender.machine, machine, frame.slice());
                receiver.onFrame(from, frame);
            }
        }
    }

    /// A connection, until both ends have noticed that it is broken.
    private final class Connection {
        private final End dialer;
        private final End acceptor;
        private final List<String> claimed;
        private long openNanos = timeline.nanos();
        private long heardNanos = timeline.nanos();

        Connection(Links near, Links far, String url) {
            claimed = near.search.claimedUrls();
            dialer = new End(this, near, far);
            acceptor = new End(this, far, near);
            acceptor.connection = far.routeTo(near.settings.selfId()).called(acceptor, far.address);
            PeerRoute route = near.routeTo(far.settings.selfId());
            PeerConnection opened = route.toDial(dialer, url, near.address, true);
            dialer.connection = opened;
            opened.announced(far.settings.cluster().supportedVersion());
            route.dialled(opened);
        }

        private @Nullable Boolean firewall() {
            return firewallBetween(dialer.links.machine, acceptor.links.machine);
        }

        /// Returns false when the dialer finds it broken.
        boolean keepDialled() {
            // A process that has ended acknowledges nothing, even while its last frames are on their way.
            if (mayDial(dialer.links.machine, acceptor.links.machine)
                    && !acceptor.links.hasEnded()
                    && !acceptor.links.process.isPaused()) {
                openNanos = timeline.nanos();
            }
            boolean deaf = timeline.nanos() - openNanos > PATIENCE_NANOS;
            if (deaf) {
                dialer.sent.clear();
            }
            PeerConnection open = dialer.connection;
            boolean outdated =
                    open != null && !open.isIntroduced() && !claimed.containsAll(dialer.links.search.claimedUrls());
            return dialer.keep(deaf || outdated);
        }

        /// Returns false when the acceptor finds it broken.
        boolean keepCall() {
            if (dialer.isPassable() && !dialer.isClosed() && !dialer.links.process.isPaused()) {
                heardNanos = timeline.nanos();
            }
            PeerConnection call = acceptor.connection;
            if (call != null && timeline.nanos() - heardNanos > PATIENCE_NANOS) {
                call.overdue();
            } else if (call != null) {
                call.heard();
            }
            return acceptor.keep(false);
        }
    }

    /// One end of a connection, with the frames that it has sent. The buffers on the way take all of them at
    /// once, so none overtakes another.
    private final class End implements Wire {
        private final Connection whole;
        private final Links links;
        private final Way way;
        private final Deque<Frame> sent = new ArrayDeque<>();
        private @Nullable PeerConnection connection;
        private long deliveredNanos;
        private boolean delivering;
        private boolean closed;

        private record Frame(long dueNanos, long number, ByteBuffer bytes) {}

        End(Connection whole, Links links, Links target) {
            this.whole = whole;
            this.links = links;
            this.way = new Way(links.machine, target.machine);
        }

        @Override
        public boolean send(ByteBuffer frame, Order order) {
            if (closed) {
                return false;
            }
            ByteBuffer copy = ByteBuffer.allocate(frame.remaining() - 4)
                    .put(frame.slice(frame.position() + 4, frame.remaining() - 4))
                    .flip();
            observer.sends(way.from(), copy.slice());
            long delay = order == Order.BARRIER ? 0 : random.nextInt(usualNanos) + slow.getOrDefault(way, 0L);
            sent.add(new Frame(timeline.nanos() + delay, order == Order.LAST ? ++frames : 0, copy));
            deliverAt(timeline.nanos() + delay);
            return true;
        }

        @Override
        public void close() {
            closed = true;
        }

        private End other() {
            return equals(whole.dialer) ? whole.acceptor : whole.dialer;
        }

        private boolean isClosed() {
            return closed || links.hasEnded();
        }

        private boolean isPassable() {
            return !cut.contains(way) && whole.firewall() == null;
        }

        // What the other end sent before it closed may still arrive.
        private boolean keep(boolean givesUp) {
            End other = other();
            boolean reset = Boolean.FALSE.equals(whole.firewall())
                    || (other.isClosed() && other.isPassable() && other.sent.isEmpty());
            PeerConnection open = connection;
            if (open != null && (closed || givesUp || reset)) {
                closed = true;
                connection = null;
                open.ended();
            }
            return !closed;
        }

        private void deliverAt(long nanos) {
            if (!delivering) {
                delivering = true;
                timeline.at(nanos, this::deliver);
            }
        }

        private long dueNanos(Frame next) {
            Integer rate = bytesASecond.get(way.to());
            return rate == null
                    ? next.dueNanos()
                    : Math.max(next.dueNanos(), deliveredNanos)
                            + TimeUnit.SECONDS.toNanos(next.bytes().remaining()) / rate;
        }

        private void deliver() {
            delivering = false;
            Frame next = sent.peek();
            End target = other();
            PeerConnection receiver = target.connection;
            if (next == null || receiver == null || target.isClosed()) {
                sent.clear();
            } else if (!isPassable() || target.links.process.isPaused()) {
                deliverAt(timeline.nanos() + RESEND_NANOS);
            } else if (dueNanos(next) > timeline.nanos()) {
                // The link may be healed before a large frame is through.
                deliverAt(Math.min(dueNanos(next), timeline.nanos() + RESEND_NANOS));
            } else {
                deliveredNanos = timeline.nanos();
                sent.remove();
                if (!sent.isEmpty()) {
                    deliverAt(sent.peek().dueNanos());
                }
                if (equals(whole.dialer)) {
                    whole.heardNanos = timeline.nanos();
                    receiver.heard();
                }
                target.links.sender = links;
                target.links.number = next.number();
                receiver.received(next.bytes());
            }
        }
    }
}
