package io.muster.consensus;

import io.microraft.RaftEndpoint;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The heartbeats of a member whose disk keeps the engine's thread waiting. The engine sends and answers
/// none during that time, so each second of a slow disk would cost the group its leader.
///
/// Such a heartbeat only shows that the member is alive and how long it has waited: it commits no entries and
/// confirms no reads. [SlowDiskLeadership] decides whether it counts. The heartbeats end when one fsync takes a few
/// election timeouts, because a member with a dead disk is of no use.
final class SlowDiskHeartbeat implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlowDiskHeartbeat.class);

    private final EngineNode node;
    private final EngineClock clock;
    private final DiskWait wait;
    private final Duration most;
    private final Outbox outbox;
    private final EventLoop loop;
    private final LongSupplier syncs;
    private final Scheduler scheduler;
    private long lastSyncs;
    private long lastSyncNanos;
    private boolean logged;

    /// @param syncs the WAL's count of fsyncs; a new segment takes several in one wait
    /// @param most the longest fsync during which other members should consider this one alive
    SlowDiskHeartbeat(
            EngineNode node,
            EngineClock clock,
            DiskWait wait,
            LongSupplier syncs,
            Duration most,
            Outbox outbox,
            Scheduler scheduler) {
        this.node = node;
        this.clock = clock;
        this.wait = wait;
        this.syncs = syncs;
        this.scheduler = scheduler;
        this.lastSyncNanos = scheduler.nanoTime();
        this.most = most;
        this.outbox = outbox;
        this.loop =
                scheduler.newLoop("raft-heartbeat", fault -> LOG.error("the heartbeats of a slow disk ended", fault));
    }

    /// @param watchdog checked at each heartbeat, because this thread runs while the engine's hangs
    void start(EngineWatchdog watchdog) {
        Duration interval = Duration.ofNanos(clock.heartbeatNanos());
        loop.start();
        loop.repeat(
                () -> {
                    tick();
                    watchdog.check(interval, wait.current().isPositive());
                },
                interval);
    }

    @Override
    public void close() {
        loop.stopNow();
    }

    private void tick() {
        Duration waiting = wait.current();
        long count = syncs.getAsLong();
        if (count != lastSyncs) {
            lastSyncs = count;
            lastSyncNanos = scheduler.nanoTime();
        }
        long stalledNanos = Math.min(waiting.toNanos(), scheduler.nanoTime() - lastSyncNanos);
        if (waiting.toNanos() > clock.heartbeatNanos() && stalledNanos < most.toNanos()) {
            AbsentVoter.without(node.node().getCommittedMembers().getMembers()).forEach(to -> send(to, waiting));
        }
        boolean slow = waiting.compareTo(DiskWait.SLOW) > 0;
        if (slow && !logged) {
            LOG.warn("the disk is slow: the log has been waiting for {} ms", waiting.toMillis());
        }
        logged = slow;
    }

    private void send(RaftEndpoint to, Duration waiting) {
        ByteBuffer frame = Outbox.newFrame(13)
                .put(FrameKind.SLOW_DISK_HEARTBEAT)
                .putInt(node.node().getTerm().getTerm())
                .putLong(waiting.toMillis())
                .flip();
        if (!to.equals(node.node().getLocalEndpoint())) {
            outbox.send(MemberEndpoint.idOf(to), frame);
        }
    }
}
