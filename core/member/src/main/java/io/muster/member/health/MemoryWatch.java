package io.muster.member.health;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.access.AccessChange;
import io.muster.member.queue.WriteQueue;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The watch over the heap, so that no write ends a member for lack of memory.
///
/// Each member holds all keys. So when one member is short of memory, all members reject writes that add
/// data. Deletes, expiry, reads and watches continue, and writes resume when there is room. Only the memory
/// in use after a collection counts, so a full heap triggers a collection.
///
/// Large values survive the collections of young objects. A heap full of them would grow to its maximum,
/// and all clients wait while the system finds memory for each growth. So a collection also runs when large
/// values written since the last one fill much of the heap. Other garbage is collected when the heap has
/// doubled, so that memory use follows the data and not the machine's size.
public final class MemoryWatch implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryWatch.class);
    private static final Duration PAUSE = Duration.ofMillis(200);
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

    // Members report at each look. A few reports may be lost.
    private static final long REPORT_NANOS = 10 * PAUSE.toNanos();

    private final long self;
    private final Heap heap;
    private final LongSupplier changes;
    private final Supplier<Set<Long>> members;
    private final Outbox outbox;
    private final Runnable onShort;
    private final Map<Long, Long> reports = new ConcurrentHashMap<>();
    private final AtomicLong unseen = new AtomicLong();
    private final AtomicLong largeSince = new AtomicLong();
    private final long unseenMax;
    private final Scheduler scheduler;
    private final EventLoop loop;
    private volatile @Nullable Failure refusal;
    private boolean isShort;
    private long collectedNanos;
    private long collectingNanos;
    private long changesCollected;

    /// @param changes a counter that increases whenever data may have been removed
    /// @param members all members, including this one
    /// @param onShort called at each look while memory is short
    public MemoryWatch(
            long self,
            Heap heap,
            LongSupplier changes,
            Supplier<Set<Long>> members,
            Outbox outbox,
            Scheduler scheduler,
            Runnable onShort) {
        this.scheduler = scheduler;
        this.collectedNanos = scheduler.nanoTime();
        this.self = self;
        this.heap = heap;
        this.changes = changes;
        this.members = members;
        this.outbox = outbox;
        this.onShort = onShort;
        this.unseenMax = heap.mostBytes() / UNSEEN_PART;
        this.loop = scheduler.newLoop("memory-watch", fault -> LOG.error("the watch over memory ended", fault));
    }

    public void start() {
        loop.start();
        loop.execute(this::tick);
        loop.repeat(this::tick, PAUSE);
    }

    /// The response to a client's write while memory is short; null when there is enough, or when the write
    /// adds nothing.
    public @Nullable Failure refusal(Command command) {
        if (!adds(command)) {
            return null;
        }
        if (unseen.addAndGet(WriteQueue.sizeOf(command)) > unseenMax) {
            look();
        }
        return refusal;
    }

    /// The reason why writes that add data are rejected; null when they are accepted.
    public @Nullable Failure refusal() {
        return refusal;
    }

    /// Counts the bytes of an applied log entry.
    public void applied(int bytes) {
        if (bytes >= LARGE_VALUE_BYTES) {
            largeSince.addAndGet(bytes);
        }
    }

    /// Records the report of another member that it is short of memory.
    public void received(long from) {
        reports.put(from, scheduler.nanoTime());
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
        look();
        if (isShort()) {
            members.get().forEach(this::tell);
            onShort.run();
        }
    }

    private synchronized boolean isShort() {
        return isShort;
    }

    private synchronized void look() {
        unseen.set(0);
        long most = heap.mostBytes();
        long full = most / 100 * (isShort ? ROOMY_PERCENT : FULL_PERCENT);
        long used = heap.usedBytes();
        if (used < full) {
            isShort = false;
            if (isFullOfLargeValues(used) || hasDoubled(used)) {
                collect();
            }
        } else {
            if (isShort ? mayHaveRoomAgain() : isToBeFoundOut(used * 100 / most)) {
                collect();
            }
            isShort = heap.liveBytes() >= full;
        }
        Failure before = refusal;
        refusal = isShort ? here(most) : elsewhere();
        Failure now = refusal;
        if (before == null && now != null) {
            LOG.warn("writes that add data are rejected reason=\"{}\"", now.cause());
        } else if (before != null && now == null) {
            LOG.info("writes are accepted again usedBytes={} maxBytes={}", heap.usedBytes(), most);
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

    private @Nullable Failure elsewhere() {
        long now = scheduler.nanoTime();
        reports.values().removeIf(when -> now - when > REPORT_NANOS);
        return reports.keySet().stream()
                .filter(members.get()::contains)
                .findFirst()
                .map(member -> refusal(
                        "no memory left on member %x; delete keys, or give it a larger heap (-Xmx)".formatted(member)))
                .orElse(null);
    }

    private static Failure refusal(String reason) {
        return new Failure(ErrorCode.RAFT_INTERNAL, "etcdserver: " + reason + ", and writes go on", 0);
    }

    private void tell(long member) {
        if (member != self) {
            outbox.send(
                    member,
                    Outbox.newFrame(2)
                            .put(FrameKind.SHORT_OF_SPACE)
                            .put(FrameKind.OF_MEMORY)
                            .flip());
        }
    }

    private static boolean adds(Command command) {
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
                    Command.SetTokenCredential _,
                    Command.RevokeCertificates _,
                    Command.EndRepair _,
                    Command.SetHistory _,
                    Command.V3 _,
                    Command.Adopt _ -> false;
        };
    }
}
