package io.muster.member.peer;

import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The network between members in a simulated world. As with TCP, frames arrive in order or not at all,
/// lost packets cost time, and a connection breaks when nothing gets through for a while.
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
            return connection != null && connection.send(frame);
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
        private final Deque<Frame> sent = new ArrayDeque<>();
        private @Nullable Links far;
        private @Nullable FrameReceiver farReceiver;
        private @Nullable Greeting greeted;
        private long silentSince;
        private long deliveredNanos;
        private boolean delivering;

        private record Frame(long dueNanos, ByteBuffer bytes) {}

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
                    near.removal.received(to, verdict);
                    if (verdict == Hello.WELCOME) {
                        far = there;
                        farReceiver = there.receiver.forConnection();
                        greeted = null;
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
            greet();
        }

        private void greet() {
            Greeting current = near.receiver.greeting();
            if (far != null && current != null && !current.equals(greeted)) {
                greeted = current;
                sent.add(new Frame(timeline.nanos(), current.frame().position(4).slice()));
                deliverAt(timeline.nanos());
            }
        }

        boolean send(ByteBuffer frame) {
            if (far == null) {
                return false;
            }
            greet();
            ByteBuffer copy = ByteBuffer.allocate(frame.remaining() - 4)
                    .put(frame.slice(frame.position() + 4, frame.remaining() - 4))
                    .flip();
            observer.sends(near.settings.selfId(), copy.slice());
            long delay = random.nextInt(usualNanos) + slow.getOrDefault(new Way(near.settings.selfId(), to), 0L);
            sent.add(new Frame(timeline.nanos() + delay, copy));
            deliverAt(timeline.nanos() + delay);
            return true;
        }

        private void reset() {
            far = null;
            sent.clear();
        }

        private void deliverAt(long nanos) {
            if (!delivering) {
                delivering = true;
                timeline.at(nanos, this::deliver);
            }
        }

        private long dueNanos(Frame next) {
            Integer rate = bytesASecond.get(to);
            return rate == null
                    ? next.dueNanos()
                    : Math.max(next.dueNanos(), deliveredNanos)
                            + TimeUnit.SECONDS.toNanos(next.bytes().remaining()) / rate;
        }

        private void deliver() {
            delivering = false;
            Frame next = sent.peek();
            Links there = far;
            if (next == null || there == null) {
                return;
            }
            if (at(to) != there) {
                reset();
            } else if (!passes(near.settings.selfId(), to) || there.process.isPaused()) {
                deliverAt(timeline.nanos() + RESEND_NANOS);
            } else if (dueNanos(next) > timeline.nanos()) {
                deliverAt(dueNanos(next));
            } else {
                deliveredNanos = timeline.nanos();
                sent.remove();
                if (!sent.isEmpty()) {
                    deliverAt(sent.peek().dueNanos());
                }
                there.received(near.settings.selfId(), next.bytes(), Objects.requireNonNull(farReceiver));
            }
        }
    }
}
