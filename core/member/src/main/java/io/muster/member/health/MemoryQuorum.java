package io.muster.member.health;

import io.muster.common.cluster.Feature;
import io.muster.consensus.FollowerRoom;
import io.muster.consensus.FrameKind;
import io.muster.consensus.MemberRole;
import io.muster.consensus.Outbox;
import io.muster.consensus.RaftEngine;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.store.Store;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a quorum continue while other members are short of memory.
///
/// A member that is short rejects its clients' writes that add data, tells the other members, and hands
/// leadership over. It follows until its v2 keys have grown by a small reserve; v3 data is not on the heap.
/// It then takes no more entries, and to Raft is only a follower that lags. It continues when it has room
/// again, or gets a snapshot when the leader's keys are no larger than its own were.
///
/// If the voters with room are no quorum, all members reject writes that add data. Those that are short then
/// use a larger reserve, so that deletes are committed. Once that is used up too, the cluster is stalled.
///
/// Below cluster version 5, a member may be unable to stop following. So one that is short makes all members
/// reject writes that add data.
public final class MemoryQuorum {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryQuorum.class);

    // The reserves, as parts of the memory for long-lived objects. That leaves a third of the heap free.
    private static final int RESERVE_PART = 16;
    private static final int QUORUM_RESERVE_PART = 4;

    // A v2 node has at least this weight, and takes about this much more of the heap.
    private static final int NODE_WEIGHT = 10;
    private static final int NODE_HEAP_BYTES = 200;

    // Members report at each look. A few reports may be lost.
    private static final long REPORT_NANOS = 10 * MemoryWatch.PAUSE.toNanos();

    // The leader refuses writes during an attempt.
    private static final int HANDOVER_RETRY_ELECTIONS = 5;

    private static final long FOLLOWING = -1;

    private static final Failure NO_QUORUM =
            MemoryWatch.refusal("no memory left on a quorum of members; delete keys, or give them larger heaps (-Xmx)");

    private static final Failure STOPPED = new Failure(
            ErrorCode.RAFT_INTERNAL,
            "etcdserver: member has no memory left for the cluster's keys, and has stopped following the log; use"
                    + " another member to delete keys, or restart this one with a larger heap (-Xmx)",
            0);

    /// The parts of the member that are used.
    ///
    /// @param emptied whether the keys are dropped, to make room for those of a snapshot
    public record Setup(
            long self,
            Store store,
            BooleanSupplier emptied,
            RaftEngine engine,
            Outbox outbox,
            Duration election,
            Scheduler scheduler) {}

    /// The v2 store when memory became short.
    private record Baseline(long weight, long index) {}

    /// @param weightLimit the weight of the largest keyspace that the member can load
    /// @param stoppedAt the end of its log if it takes no more entries, else [#FOLLOWING]
    private record Report(long nanos, long weightLimit, long stoppedAt) {}

    private final Setup setup;
    private final Store store;
    private final RaftEngine engine;
    private final MemoryWatch watch;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    // When members that cannot stop following have reported.
    private final Map<Long, Long> unprotected = new ConcurrentHashMap<>();
    private volatile @Nullable Baseline baseline;
    private volatile long reserveBytes;
    private String logged = "";
    private boolean reported;
    private long nextHandoverNanos;

    public MemoryQuorum(Setup setup, MemoryWatch watch) {
        this.setup = setup;
        this.store = setup.store;
        this.engine = setup.engine;
        this.watch = watch;
        this.nextHandoverNanos = now();
    }

    /// The response to a client's write; null when there is enough memory, or when the write adds nothing.
    public @Nullable Failure refusal(Command command) {
        return watch.count(command) ? refusal() : null;
    }

    /// The reason why writes that add data are rejected; null when they are accepted.
    public @Nullable Failure refusal() {
        Failure stall = stall();
        if (stall != null) {
            return stall;
        }
        Failure own = watch.shortage();
        if (own != null) {
            return hasStopped() ? STOPPED : own;
        }
        for (long member : unprotected.keySet()) {
            if (engine.group().members().contains(member)) {
                return MemoryWatch.refusal(
                        "no memory left on member %x; delete keys, or give it a larger heap (-Xmx)".formatted(member));
            }
        }
        boolean blocked = !reports.isEmpty()
                && engine.group().voters().stream().anyMatch(reports::containsKey)
                && !hasQuorumWithRoom();
        return blocked ? NO_QUORUM : null;
    }

    /// The response to all writes and linearizable reads, whose entries this member would not get; null while it
    /// follows the log.
    public @Nullable Failure outage() {
        return hasStopped() ? Objects.requireNonNullElse(stall(), STOPPED) : null;
    }

    /// Why not even deletes are committed: the quorum needs a voter that has stopped following. Otherwise null.
    public @Nullable Failure stall() {
        if (baseline == null && reports.isEmpty()) {
            return null;
        }
        Set<Long> voters = engine.group().voters();
        List<Long> stopped = voters.stream().filter(this::isStuck).sorted().toList();
        long following = voters.stream()
                .filter(member -> !stopped.contains(member))
                .filter(member -> member == setup.self || setup.outbox.isConnected(member))
                .count();
        if (stopped.isEmpty() || following > voters.size() / 2) {
            return null;
        }
        return new Failure(
                ErrorCode.RAFT_INTERNAL,
                ("etcdserver: no quorum can commit writes or deletes: member %x has no memory left, and has stopped"
                                + " following the log; start the voters that are down, or restart it with a larger heap (-Xmx)")
                        .formatted(stopped.getFirst()),
                0);
    }

    // One that the keys fit again is about to get a snapshot.
    private boolean isStuck(long member) {
        if (member == setup.self) {
            return hasStopped();
        }
        Report report = reports.get(member);
        return report != null && report.stoppedAt != FOLLOWING && store.root().weight() > report.weightLimit;
    }

    /// Whether this member takes no more entries.
    public boolean hasStopped() {
        Baseline start = baseline;
        if (start == null || engine.status().role() == MemberRole.LEADER) {
            return false;
        }
        long growth = store.root().weight() - start.weight;
        long newNodes = Math.min(store.index() - start.index, growth / NODE_WEIGHT);
        return growth + newNodes * NODE_HEAP_BYTES > reserveBytes;
    }

    /// See [io.muster.consensus.Replica#roomOf].
    public FollowerRoom roomOf(long member, long position) {
        Report report = reports.get(member);
        return report == null
                ? FollowerRoom.AMPLE
                : FollowerRoom.limitedTo(
                        position > report.stoppedAt, store.root().weight() <= report.weightLimit);
    }

    /// Whether another member should not become the leader, because it would hand leadership over again.
    public boolean isUnfitToLead(long member) {
        return reports.containsKey(member) && hasQuorumWithRoom();
    }

    /// Counts the bytes of an applied log entry.
    public void applied(int bytes) {
        watch.applied(bytes);
    }

    /// Handles a [FrameKind#MEMORY_REPORT].
    public void received(long from, ByteBuffer frame) {
        if (frame.hasRemaining()) {
            reports.put(from, new Report(now(), frame.getLong(), frame.getLong()));
        } else {
            reports.remove(from);
        }
    }

    /// Handles the report of a member below cluster version 5.
    public void receivedUnprotected(long from) {
        unprotected.put(from, now());
    }

    /// Call after each look of the watch, on its thread.
    ///
    /// @param suited whether a member with room may become the leader
    public void afterLook(LongPredicate suited) {
        long now = now();
        reports.values().removeIf(report -> now - report.nanos > REPORT_NANOS);
        unprotected.values().removeIf(nanos -> now - nanos > REPORT_NANOS);
        if (watch.shortage() == null) {
            baseline = null;
            if (reported) {
                reported = false;
                tellAll(Outbox.newFrame(1).put(FrameKind.MEMORY_REPORT));
            }
        } else {
            engine.relieveMemory();
            if (Feature.MEMORY_QUORUM.isIn(store.cluster().version())) {
                stepBack(suited);
            } else {
                tellAll(Outbox.newFrame(2).put(FrameKind.SHORT_OF_SPACE).put(FrameKind.OF_MEMORY));
            }
        }
        logChange();
    }

    private void stepBack(LongPredicate suited) {
        boolean dispensable = hasQuorumWithRoom();
        reserveBytes = watch.mostBytes() / (dispensable ? RESERVE_PART : QUORUM_RESERVE_PART);
        Baseline start = Objects.requireNonNullElseGet(
                baseline, () -> new Baseline(store.root().weight(), store.index()));
        if (setup.emptied.getAsBoolean()) {
            return;
        }
        baseline = start;
        boolean stopped = hasStopped();
        reported = true;
        tellAll(Outbox.newFrame(17)
                .put(FrameKind.MEMORY_REPORT)
                .putLong(start.weight + (stopped ? 0 : reserveBytes))
                .putLong(stopped ? engine.lastIndex() : FOLLOWING));
        if (dispensable && engine.status().role() == MemberRole.LEADER && now() - nextHandoverNanos >= 0) {
            nextHandoverNanos = now() + HANDOVER_RETRY_ELECTIONS * setup.election.toNanos();
            var _ = engine.handOver(member -> hasRoom(member) && suited.test(member));
        }
    }

    private boolean hasQuorumWithRoom() {
        Set<Long> voters = engine.group().voters();
        return voters.stream().filter(this::hasRoom).count() > voters.size() / 2;
    }

    private boolean hasRoom(long member) {
        return member == setup.self
                ? watch.shortage() == null
                : setup.outbox.isConnected(member) && !reports.containsKey(member);
    }

    private void tellAll(ByteBuffer frame) {
        frame.flip();
        for (long member : engine.group().members()) {
            if (member != setup.self) {
                setup.outbox.send(member, frame.duplicate());
            }
        }
    }

    private void logChange() {
        Failure refusal = refusal();
        boolean stalled = stall() != null;
        String writes = stalled ? "all writes of the cluster" : hasStopped() ? "all writes" : "writes that add data";
        String state = refusal == null ? "" : writes;
        if (!state.equals(logged)) {
            logged = state;
            if (refusal == null) {
                LOG.info("writes are accepted again");
            } else {
                LOG.warn("{} {} reason=\"{}\"", state, stalled ? "fail" : "are rejected", refusal.cause());
            }
        }
    }

    private long now() {
        return setup.scheduler.nanoTime();
    }
}
