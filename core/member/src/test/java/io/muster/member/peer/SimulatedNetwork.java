package io.muster.member.peer;

import io.muster.common.cluster.Feature;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The network between members in a simulated world. As with TCP, frames arrive in order or not at all,
/// lost packets cost time, and a connection breaks when nothing gets through for a while. Urgent frames take
/// the return path of the receiver's connection, as in [SocketLinks].
public final class SimulatedNetwork {
    private static final long DIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final Timeline timeline;
    private final RandomGenerator random;
    private final Observer observer;
    private final Map<Long, Links> running = new TreeMap<>();
    private final Set<Way> cut = new HashSet<>();
    private final Map<Way, Long> slow = new HashMap<>();
    private final Map<Long, Integer> bytesASecond = new HashMap<>();
    private int usualNanos = 500_000;

    /// One direction between two members.
    private record Way(long from, long to) {}

    /// Sees each frame that is sent.
    @FunctionalInterface
    public interface Observer {
        void sends(long from, ByteBuffer frame);
    }

    public SimulatedNetwork(Timeline timeline, RandomGenerator random, Observer observer) {
        this.timeline = timeline;
        this.random = random;
        this.observer = observer;
    }

    /// The network as a process sees it.
    public PeerNetwork of(SimulatedProcess process) {
        return (settings, receiver, _) -> {
            Links links = new Links(process, settings, receiver);
            running.put(settings.selfId(), links);
            links.follow(Set.of());
            timeline.after(random.nextLong(DIAL_NANOS), links::dial);
            return links;
        };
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

    /// Ends all cuts, delays and limits.
    public void heal() {
        cut.clear();
        slow.clear();
        bytesASecond.clear();
    }

    /// Whether the injected faults let two members exchange frames.
    public boolean connects(long one, long other) {
        return passes(one, other) && passes(other, one);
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

    private @Nullable Links at(long id) {
        Links there = running.get(id);
        return there == null || there.process.isEnded() || there.closed ? null : there;
    }

    /// One member's ends of its connections.
    private final class Links implements PeerLinks {
        private final SimulatedProcess process;
        private final PeerSettings settings;
        private final FrameReceiver receiver;
        private final RemovalNotices removal;
        private final Map<Long, Connection> connections = new TreeMap<>();
        private final Set<Long> told = new TreeSet<>();
        private final Set<Long> displaced = new HashSet<>();
        private boolean closed;

        Links(SimulatedProcess process, PeerSettings settings, FrameReceiver receiver) {
            this.process = process;
            this.settings = settings;
            this.receiver = receiver;
            this.removal = new RemovalNotices(settings.cluster(), settings.selfId());
        }

        @Override
        public void follow(Set<Long> also) {
            Set<Long> known = new TreeSet<>(also);
            settings.cluster().members().forEach(member -> known.add(member.id()));
            known.remove(settings.selfId());
            told.removeIf(id -> settings.cluster().isGone(id));
            known.forEach(id -> connections.computeIfAbsent(id, _ -> new Connection(this, id)));
            connections.keySet().removeIf(id -> !known.contains(id) && !told.contains(id));
        }

        @Override
        public boolean send(long to, ByteBuffer frame) {
            Connection connection = connections.get(to);
            return connection != null && connection.send(frame, false);
        }

        @Override
        public boolean sendUrgent(long to, ByteBuffer frame) {
            Connection connection = connections.get(to);
            return connection != null && connection.send(frame, true);
        }

        @Override
        public boolean isConnected(long to) {
            Connection connection = connections.get(to);
            return connection != null && connection.far != null;
        }

        @Override
        public int versionOf(long member) {
            Connection connection = connections.get(member);
            return connection == null || connection.far == null
                    ? 0
                    : connection.far.settings.cluster().supportedVersion();
        }

        @Override
        public boolean isDisplaced(long member) {
            return displaced.contains(member);
        }

        @Override
        public CompletableFuture<Optional<String>> compareSides(MemberInfo member, String statement) {
            CompletableFuture<Optional<String>> response = new CompletableFuture<>();
            process.after(usualNanos, () -> {
                Links there = at(member.id());
                boolean open = passes(settings.selfId(), member.id()) && passes(member.id(), settings.selfId());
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

        private void dial() {
            if (closed || process.isEnded()) {
                return;
            }
            if (!process.isPaused()) {
                List.copyOf(connections.values()).forEach(Connection::keep);
            }
            timeline.after(DIAL_NANOS + random.nextLong(DIAL_NANOS), this::dial);
        }

        private int verdictOn(long caller) {
            if (settings.cluster().isGone(caller)) {
                return Hello.GONE;
            }
            told.add(caller);
            connections.computeIfAbsent(caller, _ -> new Connection(this, caller));
            return Hello.WELCOME;
        }

        private void received(long from, ByteBuffer frame, FrameReceiver ofConnection) {
            ByteBuffer greeting = Greeting.contentOf(frame);
            if (greeting != null) {
                ofConnection.onGreeting(from, greeting);
            } else if (connections.containsKey(from)) {
                ofConnection.onFrame(from, frame);
            }
        }
    }

    /// What one member sends to another.
    private final class Connection {
        private final Links near;
        private final long to;
        private @Nullable Links far;
        private @Nullable Lane forward;
        private @Nullable Lane back;
        private long silentSince;

        Connection(Links near, long to) {
            this.near = near;
            this.to = to;
        }

        /// Opens the connection, or finds out that it is broken.
        void keep() {
            Links there = at(to);
            boolean open = passes(near.settings.selfId(), to) && passes(to, near.settings.selfId());
            if (far == null) {
                if (there != null && open && !there.process.isPaused()) {
                    int verdict = there.verdictOn(near.settings.selfId());
                    if (verdict == Hello.GONE) {
                        near.displaced.add(to);
                    } else {
                        near.displaced.remove(to);
                    }
                    near.removal.received(to, verdict);
                    if (verdict == Hello.WELCOME) {
                        far = there;
                        forward = new Lane(this, near, there, there.receiver.forConnection());
                        back = !Feature.RETURN_PATH.isIn(
                                        there.settings.cluster().supportedVersion())
                                ? null
                                : new Lane(this, there, near, near.receiver.forReturnPath());
                        silentSince = timeline.nanos();
                    }
                }
            } else if (far != there || !there.connections.containsKey(near.settings.selfId())) {
                reset();
            } else if (open) {
                silentSince = timeline.nanos();
            } else if (timeline.nanos() - silentSince > PATIENCE_NANOS) {
                reset();
            }
            if (forward != null) {
                forward.greet();
            }
        }

        boolean send(ByteBuffer frame, boolean urgent) {
            if (far == null || forward == null) {
                return false;
            }
            Connection theirs = far.connections.get(near.settings.selfId());
            Lane returning = theirs != null && theirs.far == near ? theirs.back : null;
            (urgent && returning != null ? returning : forward).send(frame);
            return true;
        }

        private void reset() {
            far = null;
            forward = null;
            back = null;
        }
    }

    /// One direction of a connection, until that breaks.
    private final class Lane {
        private final Connection connection;
        private final Links source;
        private final Links target;
        private final Way way;
        private final FrameReceiver receiver;
        private final Deque<Frame> sent = new ArrayDeque<>();
        private @Nullable Greeting greeted;
        private long deliveredNanos;
        private boolean delivering;

        private record Frame(long dueNanos, ByteBuffer bytes) {}

        Lane(Connection connection, Links source, Links target, FrameReceiver receiver) {
            this.connection = connection;
            this.source = source;
            this.target = target;
            this.way = new Way(source.settings.selfId(), target.settings.selfId());
            this.receiver = receiver;
        }

        void greet() {
            Greeting current = source.receiver.greeting();
            if (current != null && !current.equals(greeted)) {
                greeted = current;
                sent.add(new Frame(timeline.nanos(), current.frame().position(4).slice()));
                deliverAt(timeline.nanos());
            }
        }

        void send(ByteBuffer frame) {
            greet();
            ByteBuffer copy = ByteBuffer.allocate(frame.remaining() - 4)
                    .put(frame.slice(frame.position() + 4, frame.remaining() - 4))
                    .flip();
            observer.sends(way.from(), copy.slice());
            long delay = random.nextInt(usualNanos) + slow.getOrDefault(way, 0L);
            sent.add(new Frame(timeline.nanos() + delay, copy));
            deliverAt(timeline.nanos() + delay);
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
            if (next == null || !(equals(connection.forward) || equals(connection.back))) {
                return;
            }
            if (at(way.to()) != target) {
                // What the dialer sent before it ended may still arrive.
                if (equals(connection.forward)) {
                    connection.reset();
                }
            } else if (cut.contains(way) || target.process.isPaused()) {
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
                target.received(way.from(), next.bytes(), receiver);
            }
        }
    }
}
