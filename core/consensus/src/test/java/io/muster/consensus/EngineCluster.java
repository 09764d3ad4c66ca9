package io.muster.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.storage.SimulatedDisk;
import io.muster.storage.SimulatedFiles;
import io.muster.storage.Storage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Three engines with [MapReplica]s in simulated time. Members 1 and 2 are running; the links to member 3 can be
/// slow, and can change frames.
final class EngineCluster {
    static final int SNAPSHOT_ENTRIES = 20;
    static final int PART_BYTES = 4096;

    private static final List<Long> IDS = List.of(1L, 2L, 3L);

    private final EngineSettings settings;
    private final Timeline timeline = new Timeline();
    private final Random random = new Random(1);
    private final List<Node> nodes;
    private long batches;

    /// The time that a message takes one way.
    Duration latency = Duration.ofNanos(200_000);

    /// Changes the messages from and to member 3. They are frames without their length and kind.
    UnaryOperator<ByteBuffer> onTheWay = UnaryOperator.identity();

    EngineCluster(Supplier<MapReplica> replicas) {
        this(replicas, SNAPSHOT_ENTRIES, new EngineSizes(1 << 16, 1 << 14, PART_BYTES));
    }

    EngineCluster(Supplier<MapReplica> replicas, int snapshotEntries, EngineSizes sizes) {
        settings = new EngineSettings(Duration.ofMillis(100), Duration.ofSeconds(1), snapshotEntries, sizes);
        nodes = IDS.stream().map(id -> new Node(id, replicas.get())).toList();
        nodes.get(0).start();
        nodes.get(1).start();
        runUntil("a leader", this::hasLeader);
    }

    Node leader() {
        return nodes.stream().filter(Node::leads).findFirst().orElseThrow();
    }

    /// The running member that does not lead.
    Node follower() {
        return nodes.get(0).leads() ? nodes.get(1) : nodes.get(0);
    }

    Node third() {
        return nodes.get(2);
    }

    /// Writes a value of this size, and waits until the leader has applied it.
    void write(String key, int bytes) {
        Node leader = leader();
        String value = String.valueOf(++batches).repeat(bytes).substring(0, bytes);
        List<Command> set = List.of(new Command.Set(Key.of(key), false, value, null, false));
        int before = leader.replica.applied;
        leader.engine().propose(Operation.Batch.of(leader.id, batches, set), () -> fail("refused"));
        runUntil("the write", () -> leader.replica.applied > before);
    }

    /// The simulated time.
    Duration now() {
        return Duration.ofNanos(timeline.nanos());
    }

    boolean hasLeader() {
        return nodes.stream().anyMatch(Node::leads);
    }

    void run(Duration time) {
        long end = timeline.nanos() + time.toNanos();
        while (timeline.runNext(end)) {
            // the next event
        }
    }

    void runUntil(String what, BooleanSupplier condition) {
        long end = timeline.nanos() + Duration.ofMinutes(2).toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(timeline.runNext(end), "waited in vain for " + what);
        }
    }

    final class Node implements Outbox {
        final MapReplica replica;
        final SimulatedDisk disk = new SimulatedDisk();
        final SimulatedFiles files;
        long bytesPerSecond = 1L << 30;
        long bytesReceived;

        private final long id;
        private long linkBusyUntil;
        private @Nullable MicroRaftEngine engine;
        private @Nullable Storage storage;

        private Node(long id, MapReplica replica) {
            this.id = id;
            this.replica = replica;
            this.files = new SimulatedFiles(Path.of("/m" + id));
        }

        void start() {
            List<MemberInfo> members = IDS.stream()
                    .map(each -> new MemberInfo(each, "m" + each, List.of(), List.of()))
                    .toList();
            SimulatedProcess process = new SimulatedProcess(timeline, random, () -> {});
            replica.restart();
            storage = Storage.open(
                    files.open(new MemberIdentity(0xC1, id, members, IDS)),
                    disk,
                    new SegmentSizes(4096, 1 << 14),
                    new Retention(2, 1));
            engine = new MicroRaftEngine(
                    settings, storage, this, new AppendMeter(process::nanoTime), replica, process, line -> fail(line));
            CompletableFuture<Void> started = engine.start();
            runUntil("the start", started::isDone);
        }

        void stop() {
            engine().close();
            Objects.requireNonNull(storage).close();
            engine = null;
        }

        MicroRaftEngine engine() {
            return Objects.requireNonNull(engine);
        }

        boolean hasAll() {
            return engine().status().index() == leader().engine().status().index();
        }

        /// The snapshot files, oldest first.
        List<Path> snapshots() {
            return disk.list(files.snap()).stream()
                    .filter(name -> name.endsWith(".snap"))
                    .map(files.snap()::resolve)
                    .toList();
        }

        private boolean leads() {
            return engine != null && engine.status().role() == MemberRole.LEADER;
        }

        @Override
        public boolean send(long to, ByteBuffer frame) {
            Node target = nodes.get((int) to - 1);
            if (target.engine == null || frame.get(4) != FrameKind.MESSAGE) {
                return false;
            }
            ByteBuffer sent = frame.slice(5, frame.limit() - 5);
            ByteBuffer message = id == 3 || to == 3 ? onTheWay.apply(sent) : sent;
            target.bytesReceived += frame.limit();
            target.linkBusyUntil = Math.max(target.linkBusyUntil, timeline.nanos())
                    + frame.limit() * 1_000_000_000L / target.bytesPerSecond;
            timeline.at(target.linkBusyUntil + latency.toNanos(), () -> {
                if (target.engine != null) {
                    target.engine.receive(id, message);
                }
            });
            return true;
        }

        @Override
        public boolean isConnected(long to) {
            return nodes.get((int) to - 1).engine != null;
        }

        @Override
        public int versionOf(long member) {
            return replica.clusterVersion();
        }
    }
}
