package io.muster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.common.cluster.Feature;
import io.muster.consensus.EngineSizes;
import io.muster.consensus.MemberRole;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.MembershipOutcome;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.membership.MemberChange;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberVerdict;
import io.muster.keyspace.store.Store;
import io.muster.member.cluster.Membership;
import io.muster.member.health.CheckSettings;
import io.muster.member.peer.PeerPort;
import io.muster.member.peer.SocketLinks;
import io.muster.member.replica.Machine;
import io.muster.member.replica.MemberSettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.replica.ReconfigCheck;
import io.muster.member.v3.V3Disk;
import io.muster.storage.DataDir;
import io.muster.storage.DataSettings;
import io.muster.storage.Disk;
import io.muster.storage.FaultyDisk;
import io.muster.storage.FileDisk;
import io.muster.storage.Retention;
import io.muster.storage.SegmentSizes;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/// Real members in this process, on real sockets and real disks, that can be stopped, restarted and isolated.
public final class TestCluster implements AutoCloseable {
    static final Duration STABLE_ELECTION_TIMEOUT = Duration.ofMillis(1500);

    private static final long CLUSTER = 0xC1;

    // Short of space is a member here that has none.
    private static final long MIN_FREE_BYTES = 1;

    private final Path root;
    private final LongFunction<Disk> disks;
    private final int snapshotCount;
    private final Duration electionTimeout;
    private final List<MemberInfo> founders = new ArrayList<>();
    private long forced;
    /// For members that start later.
    ReconfigCheck reconfigCheck = ReconfigCheck.DEFAULT;

    private CheckSettings checks = CheckSettings.DEFAULT;
    private final List<MemberInfo> joiners = new ArrayList<>();
    private final Map<Long, List<MemberInfo>> metByJoiners = new HashMap<>();
    private final Map<Long, InetSocketAddress> addresses = new HashMap<>();
    private final Map<Long, Member> running = new HashMap<>();
    private final Map<Long, CompositeMeterRegistry> meters = new ConcurrentHashMap<>();
    private final Set<Long> isolated = ConcurrentHashMap.newKeySet();
    private final Map<Long, FaultyDisk.Faults> faults = new ConcurrentHashMap<>();
    private final Map<Long, StatedHeap> heaps = new ConcurrentHashMap<>();
    private final Map<Long, Duration> clockErrors = new ConcurrentHashMap<>();
    private final Map<Long, Integer> maxVersions = new ConcurrentHashMap<>();
    final Map<Long, V3Disk> v3Disks = new ConcurrentHashMap<>();
    private final List<String> halts = new CopyOnWriteArrayList<>();

    private TestCluster(Path root, int size, int snapshotCount, Duration electionTimeout, LongFunction<Disk> disks) {
        this.electionTimeout = electionTimeout;
        this.disks = disks;
        this.root = root;
        this.snapshotCount = snapshotCount;
        for (long id = 1; id <= size; id++) {
            founders.add(newcomer(id));
        }
    }

    private MemberInfo newcomer(long id) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
        addresses.put(id, address);
        return new MemberInfo(
                id, "m" + id, List.of("http://127.0.0.1:" + address.getPort()), List.of("http://client-" + id));
    }

    /// Starts that many members below `root`.
    public static TestCluster start(Path root, int size) {
        return start(root, size, 10_000);
    }

    /// Starts members that take a snapshot whenever that many entries are applied.
    public static TestCluster start(Path root, int size, int snapshotCount) {
        return startOn(root, size, snapshotCount, _ -> new FileDisk());
    }

    /// Starts members on disks of the test's.
    static TestCluster startOn(Path root, int size, int snapshotCount, LongFunction<Disk> disks) {
        return started(new TestCluster(root, size, snapshotCount, Duration.ofMillis(500), disks));
    }

    /// Starts members with a longer election timeout, for tests in which a busy machine must not change the leader.
    public static TestCluster startStable(Path root, int size) {
        return startStable(root, size, 10_000);
    }

    public static TestCluster startWithHeaps(Path root, int size, long heapBytes) {
        return startWithHeaps(root, size, _ -> heapBytes);
    }

    static TestCluster startWithHeaps(Path root, int size, LongUnaryOperator heapBytes) {
        TestCluster cluster = new TestCluster(root, size, 10_000, STABLE_ELECTION_TIMEOUT, _ -> new FileDisk());
        cluster.ids().forEach(id -> cluster.heaps.put(id, new StatedHeap(heapBytes.applyAsLong(id))));
        return started(cluster);
    }

    static TestCluster startStable(Path root, int size, int snapshotCount) {
        return started(new TestCluster(root, size, snapshotCount, STABLE_ELECTION_TIMEOUT, _ -> new FileDisk()));
    }

    /// Starts members that support only cluster version 1.
    static TestCluster startAtFirstVersion(Path root, int size, int snapshotCount) {
        var cluster = new TestCluster(root, size, snapshotCount, Duration.ofMillis(500), _ -> new FileDisk());
        cluster.ids().forEach(id -> cluster.limitVersion(id, ClusterRecord.FIRST_VERSION));
        return started(cluster);
    }

    /// Starts stable members that support only this cluster version.
    public static TestCluster startStableAt(int version, Path root, int size, int snapshotCount) {
        var cluster = new TestCluster(root, size, snapshotCount, STABLE_ELECTION_TIMEOUT, _ -> new FileDisk());
        cluster.ids().forEach(id -> cluster.limitVersion(id, version));
        return started(cluster);
    }

    /// Sets `--max-cluster-version` for a member's next start.
    public void limitVersion(long id, int version) {
        maxVersions.put(id, version);
    }

    /// Sets the checks of members that start later.
    void check(CheckSettings settings) {
        checks = settings;
    }

    private static TestCluster started(TestCluster cluster) {
        cluster.ids().forEach(cluster::startMember);
        eventually("all members to count", () -> cluster.ids().stream().allMatch(cluster::counts));
        // A member that stops before it has applied the first writes may not vote after its restart.
        eventually("all members to be published", () -> cluster.ids().stream()
                .flatMap(id -> cluster.member(id).members().stream())
                .noneMatch(member -> member.clientUrls().isEmpty()));
        return cluster;
    }

    /// The founders' ids.
    public List<Long> ids() {
        return founders.stream().map(MemberInfo::id).toList();
    }

    public Member member(long id) {
        Member member = running.get(id);
        if (member == null) {
            throw new IllegalStateException("member " + id + " does not run");
        }
        return member;
    }

    public Keyspace keyspace(long id) {
        return member(id).keyspace();
    }

    public MemberInfo info(long id) {
        int number = (int) id - 1;
        return number < founders.size() ? founders.get(number) : joiners.get(number - founders.size());
    }

    /// Has a member added by way of another, and tells its id; it is not started.
    public long add(long via) {
        return add(via, MemberChange.Add::new);
    }

    /// Adds a learner, once the cluster version allows it, and returns its ID; it is not started.
    public long addLearner(long via) {
        eventually(
                "the cluster version",
                () -> Feature.V3_API.isIn(member(via).cluster().version()));
        return add(via, learner -> new MemberChange.AddLearner(learner, 1));
    }

    private long add(long via, Function<MemberInfo, MemberChange> addition) {
        long id = 1L + founders.size() + joiners.size();
        MemberInfo joiner = newcomer(id);
        joiners.add(joiner);
        MemberInfo nameless = new MemberInfo(id, "", joiner.peerUrls(), List.of());
        assertEquals(MemberVerdict.DONE, change(via, addition.apply(nameless)));
        metByJoiners.put(id, member(via).members());
        return id;
    }

    /// Has a member added and starts it, and waits until it counts.
    public long join(long via) {
        long id = add(via);
        startMember(id);
        awaitVoter(id);
        return id;
    }

    /// Whether a member has some of the log and counts for majorities.
    boolean counts(long id) {
        Member member = member(id);
        CompletableFuture<Boolean> counts = new CompletableFuture<>();
        member.engine().execute(() -> counts.complete(member.engine().counts()));
        return member.status().index() > 0 && counts.join();
    }

    /// Waits until the leader counts a member.
    public void awaitVoter(long id) {
        eventually("member " + id + " to count", () -> reachable().stream()
                .anyMatch(each -> member(each).status().role() == MemberRole.LEADER
                        && member(each).voters().contains(id)));
    }

    /// Changes the members by way of one.
    public MemberVerdict change(long via, MemberChange change) {
        CommandOutcome outcome = await(member(via).change(change));
        return assertInstanceOf(MembershipOutcome.class, outcome, outcome::toString)
                .verdict();
    }

    public Path dataDir(long id) {
        return root.resolve("m" + id);
    }

    /// Starts a member that shall go on alone.
    public void startAlone(long id) {
        forced = id;
        startMember(id);
        forced = 0;
    }

    public void startMember(long id) {
        isolated.remove(id);
        startAsIs(id);
    }

    /// Starts a member that stays cut off if it was.
    void startAsIs(long id) {
        var registry = new CompositeMeterRegistry();
        meters.put(id, registry);
        running.put(id, Member.start(settings(id), machine(id), registry));
    }

    /// The present value of a gauge of a member.
    public double gauge(long id, String name) {
        CompositeMeterRegistry registry = Objects.requireNonNull(meters.get(id));
        if (registry.getRegistries().isEmpty()) {
            registry.add(new SimpleMeterRegistry());
        }
        return registry.get(name).gauge().value();
    }

    public MemberSettings settings(long id) {
        InetSocketAddress address = Objects.requireNonNull(addresses.get(id));
        return new MemberSettings(
                new Membership(CLUSTER, info(id), metByJoiners.getOrDefault(id, founders), ids()),
                new DataSettings(dataDir(id), null, Retention.DEFAULT, MIN_FREE_BYTES),
                new RaftSettings(
                        Duration.ofMillis(50),
                        electionTimeout,
                        snapshotCount,
                        Store.DEFAULT_HISTORY_SIZE,
                        reconfigCheck,
                        maxVersions.getOrDefault(id, ClusterRecord.LATEST_VERSION),
                        checks),
                PeerPort.of(List.of(new PeerPort.Listen(address, null)), null),
                forced == id,
                () -> InstantSource.system().instant().plus(clockErrors.getOrDefault(id, Duration.ZERO)));
    }

    /// Sets a member's clock, running or not, wrong by so much.
    public void setClock(long id, Duration error) {
        clockErrors.put(id, error);
    }

    public void stop(long id) {
        Member member = running.remove(id);
        if (member != null) {
            member.close();
        }
    }

    /// Stops all members at once, none of which waits for another.
    void stopAll() {
        List<CompletableFuture<Void>> stopped = running.values().stream()
                .map(member -> CompletableFuture.runAsync(member::close, Thread::startVirtualThread))
                .toList();
        stopped.forEach(CompletableFuture::join);
        running.clear();
    }

    /// Cuts a member off: frames to and from it are lost, its connections stay.
    public void isolate(long id) {
        isolated.add(id);
    }

    public void rejoin(long id) {
        isolated.remove(id);
    }

    /// From now on nothing can be forced to a member's disk.
    public void breakDisk(long id) {
        disk(id).broken = true;
    }

    /// Lets the member's WAL hang until the latch opens.
    public void hangDisk(long id, CountDownLatch until) {
        disk(id).hung = until;
    }

    /// What is wrong with a member's disk.
    FaultyDisk.Faults disk(long id) {
        return faults.computeIfAbsent(id, _ -> new FaultyDisk.Faults());
    }

    /// The running members that are neither isolated nor halted.
    public List<Long> reachable() {
        return running.keySet().stream().filter(id -> !isolated.contains(id)).toList();
    }

    /// Waits until the running members that are not isolated agree on a leader, and tells its id.
    public long awaitLeader() {
        long[] leader = new long[1];
        eventually("a leader", () -> {
            List<Long> reachable = reachable();
            Set<Long> seen = new HashSet<>();
            reachable.forEach(id -> seen.add(member(id).status().leaderId()));
            leader[0] = seen.size() == 1 ? seen.iterator().next() : 0;
            return reachable.contains(leader[0]) && member(leader[0]).status().role() == MemberRole.LEADER;
        });
        return leader[0];
    }

    /// Transfers leadership to a member and waits until it leads.
    public void makeLeader(long id) {
        eventually("member " + id + " to lead", () -> {
            long leader = awaitLeader();
            if (leader != id) {
                await(member(leader).engine().handOver(each -> each == id));
            }
            return leader == id;
        });
    }

    /// The id of some running member that does not lead.
    public long awaitFollower() {
        long leader = awaitLeader();
        return reachable().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    /// Writes through a member, and waits for the answer.
    public Outcome set(long id, String key, String value) {
        return await(keyspace(id).submit(new Command.Set(Key.of(key), false, value, null, false)));
    }

    /// Reads a value through a member; empty when there is none.
    public String get(long id, String key, Consistency consistency) {
        Outcome outcome = await(keyspace(id).get(new Read(Key.of(key), false, false, consistency)));
        return outcome instanceof Event event && event.node().value() != null
                ? event.node().value()
                : "";
    }

    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(20, TimeUnit.SECONDS);
        } catch (Exception e) {
            return fail("no answer in time", e);
        }
    }

    /// Polls often, to catch short-lived states. An exception in the condition fails the test at once.
    public static void eventually(String what, BooleanSupplier condition) {
        Eventually.polling(what, Duration.ofMillis(5)).until(condition::getAsBoolean);
    }

    /// The last words of members that halted.
    public List<String> halts() {
        return List.copyOf(halts);
    }

    /// Members that halted so far did so for a reason.
    void forgetHalts() {
        halts.clear();
    }

    static void pause() {
        LockSupport.parkNanos(1_000_000);
    }

    @Override
    public void close() {
        isolated.clear();
        List.copyOf(running.keySet()).forEach(this::stop);
        if (faults.values().stream().noneMatch(disk -> disk.broken)) {
            assertEquals(List.of(), halts, "members that halted without a reason");
        }
    }

    /// What a member takes for its heap.
    StatedHeap heap(long id) {
        return heaps.computeIfAbsent(id, _ -> new StatedHeap());
    }

    private Machine machine(long id) {
        Disk disk = disks.apply(id);
        return new Machine(
                Scheduler.SYSTEM,
                (dataDir, walDir, wanted) -> DataDir.open(dataDir, walDir, wanted, disk),
                new FaultyDisk(disk, disk(id)),
                new ChosenV3Disk(() -> v3Disks.getOrDefault(id, V3Disk.ROCKSDB)),
                new SegmentSizes(1 << 16, 1 << 18),
                EngineSizes.ofProcess(),
                heap(id),
                (settings, receiver, meters) -> new SocketLinks(settings, this::passes, receiver, meters),
                line -> {
                    // A process that has ended sends nothing any more.
                    isolate(id);
                    halts.add(line);
                });
    }

    private boolean passes(long from, long to) {
        return !isolated.contains(from) && !isolated.contains(to);
    }
}
