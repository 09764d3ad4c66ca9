package io.muster.member.health;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.access.AccessChange;
import io.muster.member.queue.WriteQueue;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The watch over the heap, so that no write ends a member for lack of memory.
///
/// While memory is short, the member rejects writes that add data; [MemoryQuorum] decides what the others do.
/// Only the memory in use after a collection counts, so a full heap triggers a collection.
///
/// Large values survive the collections of young objects. A heap full of them would grow to its maximum,
/// and all clients wait while the system finds memory for each growth. So a collection also runs when large
/// values written since the last one fill much of the heap. Other garbage is collected when the heap has
/// doubled, so that memory use follows the data and not the machine's size.
public final class MemoryWatch implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);
    static final Duration PAUSE = Duration.ofMillis(200);
    private static final int FULL_PERCENT = 80;
    private static final int ROOMY_PERCENT = 75;

    // A collection runs when this much is in use, including garbage; beyond the second value, at once.
    private static final int LOOK_PERCENT = 90;
    private static final int URGENT_PERCENT = 95;

    // Collections take at most this part of the time.
    private static final int COLLECTING_PART = 20;
    private static final long COLLECT_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

    private static final int LARGE_VALUE_BYTES = 256 << 10;
    // A collection for large values runs once there are this many bytes of them, and they are at least this
    // part of the heap. These collections take at most the last part of the time.
    private static final long LARGE_BYTES_SINCE = 256 << 20;
    private static final int LARGE_PART = 4;
    private static final int CLEARING_PART = 100;

    private static final long LEAST_GARBAGE_BYTES = 96 << 20;

    // Clients write at most this part of the heap between two looks.
    private static final int UNSEEN_PART = 32;

    private final Heap heap;
    private final LongSupplier changes;
    private final Runnable onLook;
    private final AtomicLong unseen = new AtomicLong();
    private final AtomicLong appliedUnseen = new AtomicLong();
    private final AtomicLong largeSince = new AtomicLong();
    private final long unseenMax;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private volatile @Nullable Failure shortage;
    private long collectedNanos;
    private long collectingNanos;
    private long changesCollected;

    /// @param changes a counter that increases whenever data may have been removed
    /// @param onLook called after each regular look, on the watch's thread
    public MemoryWatch(Heap heap, LongSupplier changes, Scheduler scheduler, Runnable onLook) {
        this.scheduler = scheduler;
        this.collectedNanos = scheduler.nanoTime();
        this.heap = heap;
        this.changes = changes;
        this.onLook = onLook;
        this.unseenMax = heap.mostBytes() / UNSEEN_PART;
        this.loop = scheduler.newLoop("memory-watch", fault -> LOG.error("the watch over memory ended", fault));
    }

    public void start() {
        loop.start();
        loop.execute(this::tick);
        loop.repeat(this::tick, PAUSE);
    }

    /// Counts the bytes of a client's write.
    ///
    /// @return whether it adds data
    boolean count(Command command) {
        if (!adds(command)) {
            return false;
        }
        if (unseen.addAndGet(WriteQueue.sizeOf(command)) > unseenMax) {
            look();
        }
        return true;
    }

    /// The response to writes that add data while this member is short of memory; otherwise null.
    @Nullable
    Failure shortage() {
        return shortage;
    }

    public long mostBytes() {
        return heap.mostBytes();
    }

    /// The live data at which a member with this much memory rejects writes.
    static long fullBytes(long mostBytes) {
        return mostBytes / 100 * FULL_PERCENT;
    }

    /// Counts the bytes of an applied log entry.
    void applied(int bytes) {
        if (bytes >= LARGE_VALUE_BYTES) {
            largeSince.addAndGet(bytes);
        }
        // Members with larger heaps accept more between two regular looks than this one has room for.
        long before = appliedUnseen.getAndAdd(bytes);
        if (before <= unseenMax && before + bytes > unseenMax) {
            loop.execute(this::tick);
        }
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        Gauge.builder("muster_memory_live_bytes", heap, Heap::liveBytes)
                .description("Memory in use after the last full collection; 0 before the first.")
                .strongReference(true)
                .register(meters);
        Gauge.builder("muster_memory_max_bytes", heap, Heap::mostBytes)
                .description(
                        "Memory for long-lived objects; writes that add data are rejected when 80 % of it is in use.")
                .strongReference(true)
                .register(meters);
    }

    @Override
    public void close() {
        loop.stopNow();
    }

    private void tick() {
        appliedUnseen.set(0);
        look();
        onLook.run();
    }

    private synchronized void look() {
        unseen.set(0);
        boolean wasShort = shortage != null;
        long most = heap.mostBytes();
        long full = wasShort ? most / 100 * ROOMY_PERCENT : fullBytes(most);
        long used = heap.usedBytes();
        if (used < full) {
            shortage = null;
            if (isFullOfLargeValues(used) || hasDoubled(used)) {
                collect();
            }
        } else {
            if (wasShort ? mayHaveRoomAgain() : isToBeFoundOut(used * 100 / most)) {
                collect();
            }
            shortage = heap.liveBytes() >= full ? here(most) : null;
        }
    }

    private boolean isToBeFoundOut(long usedPercent) {
        return usedPercent >= URGENT_PERCENT || (usedPercent >= LOOK_PERCENT && takesLessThanOneIn(COLLECTING_PART));
    }

    private boolean isFullOfLargeValues(long used) {
        long large = largeSince.get();
        return large >= LARGE_BYTES_SINCE && large >= used / LARGE_PART && takesLessThanOneIn(CLEARING_PART);
    }

    // The pause grows with the live data, such as a large v2 keyspace, so the garbage must be worth it.
    private boolean hasDoubled(long used) {
        long live = heap.liveBytes();
        return used - live >= Math.max(LEAST_GARBAGE_BYTES, live) && takesLessThanOneIn(COLLECTING_PART);
    }

    private boolean mayHaveRoomAgain() {
        boolean idle = changes.getAsLong() == changesCollected;
        return idle ? scheduler.nanoTime() - collectedNanos > IDLE_PAUSE_NANOS : takesLessThanOneIn(COLLECTING_PART);
    }

    // Whether a collection as long as the last one would take less than this part of the time since then.
    private boolean takesLessThanOneIn(int part) {
        return scheduler.nanoTime() - collectedNanos > Math.max(COLLECT_PAUSE_NANOS, part * collectingNanos);
    }

    private void collect() {
        changesCollected = changes.getAsLong();
        long begun = scheduler.nanoTime();
        heap.collect();
        collectedNanos = scheduler.nanoTime();
        collectingNanos = collectedNanos - begun;
        largeSince.set(0);
    }

    private Failure here(long most) {
        return refusal("no memory left: %d of %d MB are in use; delete keys, or give the member a larger heap (-Xmx)"
                .formatted(heap.liveBytes() >> 20, most >> 20));
    }

    static Failure refusal(String reason) {
        return new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: " + reason + ", and writes go on", 0);
    }

    static boolean adds(Command command) {
        return switch (command) {
            case Command.Create _, Command.CreateInOrder _ -> true;
            case Command.Set set -> !set.refresh();
            case Command.Update update -> !update.refresh();
            case Command.CompareAndSwap swap -> !swap.refresh();
            case Command.ChangeAccess change ->
                switch (change.change()) {
                    case AccessChange.PutUser _,
                            AccessChange.UpdateUser _,
                            AccessChange.CreateRole _,
                            AccessChange.UpdateRole _ -> true;
                    case AccessChange.DeleteUser _,
                            AccessChange.DeleteRole _,
                            AccessChange.Enable _,
                            AccessChange.Disable _ -> false;
                };
            case Command.Delete _,
                    Command.CompareAndDelete _,
                    Command.Expire _,
                    Command.SetClock _,
                    Command.PublishMember _,
                    Command.ChangeMembers _,
                    Command.AsOf _,
                    Command.BumpIndex _,
                    Command.SetVersions _,
                    Command.BeginRepair _,
                    Command.MergeMode _,
                    Command.Admit _,
                    Command.Leave _,
                    Command.Retire _,
                    Command.SetTokenCredential _,
                    Command.RevokeCertificates _,
                    Command.ChangeClients _,
                    Command.EndRepair _,
                    Command.SetHistory _,
                    Command.V3 _,
                    Command.Adopt _ -> false;
        };
    }
}
