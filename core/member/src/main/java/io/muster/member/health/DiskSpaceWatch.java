package io.muster.member.health;

import io.muster.common.os.Reason;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Group;
import io.muster.consensus.Outbox;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.condition.JobStatus;
import io.muster.storage.Storage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The watch over free disk space, so that the log never runs out of it.
///
/// A member that is short of space rejects its clients' writes and tells the other members. If it leads, it
/// hands leadership to a member with enough space. It still follows, with the space that is left. When even
/// that is used up, [DiskSpaceGate] keeps new entries from it. Reads, watches and elections continue, and
/// writes resume when there is space again. When most members are short of space, all members reject
/// writes, because no quorum could store them.
public final class DiskSpaceWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWatch.class);
    private static final Duration PAUSE = Duration.ofMillis(500);

    // Members report at each look. A few reports may be lost.
    private static final long REPORT_NANOS = 5 * PAUSE.toNanos();

    private static final Failure ON_MOST_MEMBERS = new Failure(
            ErrorCode.RAFT_INTERNAL,
            "etcdserver: no space left on the disks of most members; free some, and writes go on",
            0);

    private final long self;
    private final Storage storage;
    private final long wantedBytes;
    private final Supplier<Group> group;
    private final Outbox outbox;
    private final Runnable onLook;
    private final Failure onThisMember;
    private final Map<Long, Long> reports = new ConcurrentHashMap<>();
    private final Scheduler scheduler;
    private final JobStatus status;
    private final EventLoop loop;
    private volatile @Nullable Failure refusal;

    /// @param wantedBytes the free space to keep; 0 for the size of the next segment and snapshot
    /// @param onLook called after each look
    public DiskSpaceWatch(
            long self,
            Storage storage,
            long wantedBytes,
            Supplier<Group> group,
            Outbox outbox,
            Scheduler scheduler,
            JobStatus status,
            Runnable onLook) {
        this.status = status;
        this.scheduler = scheduler;
        this.self = self;
        this.storage = storage;
        this.wantedBytes = wantedBytes;
        this.group = group;
        this.outbox = outbox;
        this.onLook = onLook;
        this.onThisMember = new Failure(
                ErrorCode.RAFT_INTERNAL,
                "etcdserver: no space left for " + storage.log().directory() + "; free some, and writes go on",
                0);
        this.loop = scheduler.newLoop("space-watch", fault -> LOG.error("the watch over disk space ended", fault));
    }

    public void start() {
        loop.start();
        loop.execute(this::tick);
        loop.repeat(this::tick, PAUSE);
    }

    /// The response to a client's write while space is short; null when there is enough.
    public @Nullable Failure refusal() {
        return storage.log().isFull() ? onThisMember : refusal;
    }

    /// Whether this member has less free space than it should keep.
    public boolean isShort() {
        return storage.freeSpace().isShort() || storage.log().isFull();
    }

    /// Whether another member has reported recently that it is short of space.
    public boolean isShort(long member) {
        Long when = reports.get(member);
        return when != null && scheduler.nanoTime() - when < REPORT_NANOS;
    }

    /// Records the report of another member that it is short of space.
    public void received(long from) {
        reports.put(from, scheduler.nanoTime());
    }

    @Override
    public void close() {
        loop.stopNow();
    }

    private void tick() {
        try {
            look();
            status.succeeded();
        } catch (IOException e) {
            status.failed(
                    "cannot read the free disk space, or delete old snapshots and WAL files: " + Reason.of(e),
                    "check the mount and the permissions of the data and WAL directories");
            LOG.warn("cannot read the free disk space: {}", Reason.of(e));
        }
    }

    private void look() throws IOException {
        long wanted = wantedBytes > 0 ? wantedBytes : storage.wantedBytes();
        storage.freeSpace().look(wanted);
        if (isShort()) {
            storage.pruneToWhatIsNeeded();
            group.get().members().forEach(this::tell);
        }
        Failure before = refusal;
        refusal = isShort() ? onThisMember : areMostVotersShort() ? ON_MOST_MEMBERS : null;
        Failure now = refusal;
        if (before == null && now != null) {
            LOG.warn(
                    "writes are rejected freeBytes={} wantedBytes={} reason=\"{}\"",
                    storage.freeSpace().bytes(),
                    wanted,
                    now.cause());
        } else if (before != null && now == null) {
            LOG.info(
                    "writes are accepted again freeBytes={}",
                    storage.freeSpace().bytes());
        }
        onLook.run();
    }

    private boolean areMostVotersShort() {
        Set<Long> voters = group.get().voters();
        return voters.stream().filter(this::isShort).count() > (voters.size() - 1) / 2;
    }

    private void tell(long member) {
        if (member != self) {
            outbox.send(member, Outbox.newFrame(1).put(FrameKind.SHORT_OF_SPACE).flip());
        }
    }
}
