package io.muster.member.queue;

import io.muster.common.os.HeapShare;
import io.muster.consensus.PipelineDepth;
import io.muster.host.loop.Scheduler;
import io.muster.keyspace.Command;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.Failure;
import io.muster.keyspace.V3Outcome;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The queue that puts the commands of this member's clients into batches and sends the batches to the log.
///
/// A batch leaves as soon as little enough is in flight, and never waits for a timer. So a single client does not wait,
/// and many clients fill the next batch while the earlier ones are being committed. [WriteLanes] shares the bytes in
/// flight between writes of different sizes. A batch's outcome comes from applying it on this member, whichever member
/// proposed it. A command without an outcome in time fails. Its batch is sent again only when the log certainly does
/// not contain it.
public final class WriteQueue {
    private static final int BATCH_BYTES = 64 << 10;
    /// For batches in flight that left before they were full. Distant members get more.
    private static final int SLOTS = 2;
    /// Such batches, in flight or waiting for the v3 store. Further v3 commands would only wait behind them, in many
    /// small entries with an fsync each, which takes CPU time from a store that is already behind.
    private static final int UNAPPLIED_V3_BATCHES = 3;

    /// A leader with a small heap takes only one larger batch at a time, and refuses the others meanwhile.
    public static final long EXCLUSIVE_BYTES = Math.min(HeapShare.UNAPPLIED_ENTRIES.bytes() / 2, 8 << 20);

    private static final int EXCLUSIVE_TRIES_PER_TIMEOUT = 8;
    private static final int SMALL_ENTRY_BYTES = 16 << 10;
    private static final int COMMAND_OVERHEAD = 32;

    /// The sender of batches to the leader.
    public interface Courier {
        /// Whether a batch can be sent.
        boolean hasLeader();

        /// Sends a batch. Calls [#refused] when the log certainly does not contain it, [#applied] once it
        /// does.
        void send(WriteBatch batch);
    }

    private final Courier courier;
    private final long patienceNanos;
    private final long electionNanos;
    private final Scheduler scheduler;
    private final ReentrantLock lock = new ReentrantLock();
    private final WriteLanes lanes;
    private final Deque<WriteBatch> toRepeat = new ArrayDeque<>();
    // Refused exclusive batches, and when each is sent again. They delay no others.
    private final Map<WriteBatch, Long> awaitingTurn = new LinkedHashMap<>();
    private final Map<Long, WriteBatch> sent = new HashMap<>();
    private final PipelineDepth depth = new PipelineDepth();
    private final long firstNumber;
    private long nextNumber;
    private int usedSlots;
    private int awaitingV3Store;
    private long failed;
    private boolean paused;
    private boolean overdue;
    private boolean closed;

    /// @param patienceNanos how long a command waits for its outcome, apart from the wait for its turn
    /// @param electionNanos how long a batch holds its slot at most
    public WriteQueue(Courier courier, long patienceNanos, long electionNanos, Scheduler scheduler) {
        this.courier = courier;
        this.patienceNanos = patienceNanos;
        this.electionNanos = electionNanos;
        this.scheduler = scheduler;
        this.lanes = new WriteLanes(patienceNanos, scheduler.nanoTime());
        // A random start tells apart late responses to a former process.
        this.firstNumber = scheduler.random() >>> 1;
        this.nextNumber = firstNumber;
    }

    public CompletableFuture<CommandOutcome> submit(Command command) {
        Write write =
                new Write(command, COMMAND_OVERHEAD + sizeOf(command), scheduler.nanoTime(), new CompletableFuture<>());
        WriteBatch ready;
        lock.lock();
        try {
            if (closed || !lanes.add(write)) {
                return CompletableFuture.completedFuture(
                        closed ? RaftFailures.STOPPED : RaftFailures.TOO_MANY_REQUESTS);
            }
            ready = takeReady();
        } finally {
            lock.unlock();
        }
        sendFrom(ready);
        return write.outcome();
    }

    /// The random number from which this process counts its batches.
    public long firstNumber() {
        return firstNumber;
    }

    /// Whether this process has sent a batch with this number, which may have timed out since.
    public boolean hasSent(long number) {
        lock.lock();
        try {
            return number >= firstNumber && number < nextNumber;
        } finally {
            lock.unlock();
        }
    }

    /// Completes a batch of this member that has been applied. Waiting batches are sent first.
    public void applied(long number, List<CommandOutcome> outcomes) {
        WriteBatch batch;
        WriteBatch ready;
        V3Outcome deferred = firstV3(outcomes);
        boolean heldSlot;
        lock.lock();
        try {
            batch = sent.remove(number);
            if (batch == null) {
                return;
            }
            heldSlot = freeSlot(batch);
            long now = scheduler.nanoTime();
            lanes.committed(batch, now);
            depth.responded(batch.sentNanos(), now);
            if (deferred == null) {
                lanes.release(batch);
            } else if (heldSlot) {
                awaitingV3Store++;
            }
            ready = takeReady();
        } finally {
            lock.unlock();
        }
        sendFrom(ready);
        if (deferred != null) {
            var _ = deferred.result().thenRun(() -> v3StoreApplied(batch, heldSlot));
        }
        batch.complete(outcomes);
    }

    // The bytes have stayed in the window, because later writes wait behind them in the store too.
    private void v3StoreApplied(WriteBatch batch, boolean heldSlot) {
        WriteBatch ready;
        lock.lock();
        try {
            lanes.release(batch);
            awaitingV3Store -= heldSlot ? 1 : 0;
            ready = takeReady();
        } finally {
            lock.unlock();
        }
        sendFrom(ready);
    }

    /// Call for each applied entry, whichever member proposed it: all members' small writes wait behind this one's
    /// large writes.
    public void entryApplied(int bytes) {
        if (bytes > EXCLUSIVE_BYTES) {
            turnPassed();
        }
        if (bytes >= SMALL_ENTRY_BYTES) {
            return;
        }
        lock.lock();
        try {
            lanes.shortenWindow(depth.additional(), scheduler.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    // The wait for a turn does not count against the timeout. A batch that was sent long ago is lost instead.
    private void turnPassed() {
        long now = scheduler.nanoTime();
        lock.lock();
        try {
            batches()
                    .filter(batch -> batch.bytes() > EXCLUSIVE_BYTES && now - batch.sentNanos() < patienceNanos)
                    .forEach(batch -> batch.restartTimeout(now));
        } finally {
            lock.unlock();
        }
    }

    /// The log certainly does not contain the batch. It is sent again after a pause.
    public void refused(long number) {
        lock.lock();
        try {
            WriteBatch batch = sent.remove(number);
            if (batch != null && batch.bytes() > EXCLUSIVE_BYTES) {
                // A copy at each tick would fill the link and the leader's heap.
                freeSlot(batch);
                awaitingTurn.put(batch, scheduler.nanoTime() + patienceNanos / EXCLUSIVE_TRIES_PER_TIMEOUT);
            } else if (batch != null) {
                freeSlot(batch);
                toRepeat.add(batch);
                paused = true;
            }
        } finally {
            lock.unlock();
        }
    }

    /// The log certainly does not contain the batch, and it must not be sent again.
    public void failed(long number, Failure failure) {
        WriteBatch batch;
        lock.lock();
        try {
            batch = sent.remove(number);
            if (batch == null) {
                return;
            }
            stopWaitingFor(batch);
        } finally {
            lock.unlock();
        }
        fail(batch.writes(), failure);
    }

    /// The leader may have changed, so batches in flight to the former leader no longer delay others.
    public void leaderChanged() {
        lock.lock();
        try {
            sent.values().forEach(this::stopWaitingFor);
        } finally {
            lock.unlock();
        }
        resume();
    }

    /// Call while the v3 store advances through a large entry, which all writes must wait for.
    public void restartTimeouts() {
        long now = scheduler.nanoTime();
        lock.lock();
        try {
            lanes.restartTimeouts(now);
            batches().forEach(batch -> batch.restartTimeout(now));
        } finally {
            lock.unlock();
        }
    }

    /// Fails commands that have waited too long. Call often.
    public void tick() {
        long now = scheduler.nanoTime();
        List<Write> late;
        lock.lock();
        try {
            lanes.restoreWindow(now);
            late = lanes.removeTimedOut(now);
            awaitingTurn.entrySet().removeIf(due -> now - due.getValue() >= 0 && toRepeat.add(due.getKey()));
            moveTimedOut(awaitingTurn.keySet(), now, late);
            moveTimedOut(toRepeat, now, late);
            moveTimedOut(sent.values(), now, late);
            failed += late.size();
            // Slots only save work. A keepalive must reach the other members even if this one's store is slow.
            overdue = lanes.hasReadySince(now - patienceNanos / 16);
            // A batch may be lost. Its bytes count for longer than its slot, because a narrow link takes seconds.
            for (WriteBatch batch : sent.values()) {
                if (now - batch.sentNanos() > electionNanos) {
                    freeSlot(batch);
                }
                if (now - batch.sentNanos() > patienceNanos / 2) {
                    lanes.release(batch);
                }
            }
        } finally {
            lock.unlock();
        }
        fail(late, RaftFailures.TIMED_OUT);
        resume();
    }

    /// The number of commands that wait for their outcome.
    public int pending() {
        lock.lock();
        try {
            return lanes.size()
                    + batches().mapToInt(batch -> batch.writes().size()).sum();
        } finally {
            lock.unlock();
        }
    }

    /// The number of commands that timed out.
    public long failed() {
        lock.lock();
        try {
            return failed;
        } finally {
            lock.unlock();
        }
    }

    /// Fails all waiting and all future commands.
    public void close() {
        List<Write> left;
        lock.lock();
        try {
            closed = true;
            left = lanes.removeAll();
            batches().forEach(batch -> left.addAll(batch.writes()));
            sent.clear();
            toRepeat.clear();
            awaitingTurn.clear();
        } finally {
            lock.unlock();
        }
        fail(left, RaftFailures.STOPPED);
    }

    private Stream<WriteBatch> batches() {
        return Stream.of(toRepeat, awaitingTurn.keySet(), sent.values()).flatMap(Collection::stream);
    }

    private void moveTimedOut(Collection<WriteBatch> from, long now, List<Write> to) {
        for (Iterator<WriteBatch> batches = from.iterator(); batches.hasNext(); ) {
            WriteBatch batch = batches.next();
            if (now - batch.timeoutStartNanos() > patienceNanos) {
                batches.remove();
                stopWaitingFor(batch);
                to.addAll(batch.writes());
            }
        }
    }

    private void resume() {
        lock.lock();
        try {
            paused = false;
        } finally {
            lock.unlock();
        }
        sendFrom(lockedTakeReady());
    }

    private void sendFrom(@Nullable WriteBatch first) {
        for (WriteBatch ready = first; ready != null; ready = lockedTakeReady()) {
            courier.send(ready);
        }
    }

    private @Nullable WriteBatch lockedTakeReady() {
        lock.lock();
        try {
            return takeReady();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable WriteBatch takeReady() {
        long readyBytes = lanes.readyBytes();
        boolean inSlot = toRepeat.isEmpty() && readyBytes < BATCH_BYTES;
        boolean waits = inSlot && (readyBytes == 0 || !(overdue || hasFreeSlot()));
        if (paused || waits || !courier.hasLeader()) {
            return null;
        }
        overdue = false;
        WriteBatch ready = toRepeat.isEmpty() ? lanes.take(nextNumber++, BATCH_BYTES) : toRepeat.remove();
        ready.sent(scheduler.nanoTime(), inSlot);
        usedSlots += inSlot ? 1 : 0;
        sent.put(ready.number(), ready);
        return ready;
    }

    private boolean hasFreeSlot() {
        int counted = Math.max(0, usedSlots - depth.additional());
        return counted < SLOTS && !(lanes.hasOnlyV3() && counted + awaitingV3Store >= UNAPPLIED_V3_BATCHES);
    }

    private boolean freeSlot(WriteBatch batch) {
        boolean held = batch.leaveSlot();
        usedSlots -= held ? 1 : 0;
        return held;
    }

    // The batch delays no others any more. It may still be applied.
    private void stopWaitingFor(WriteBatch batch) {
        freeSlot(batch);
        lanes.release(batch);
    }

    private static @Nullable V3Outcome firstV3(List<CommandOutcome> outcomes) {
        for (CommandOutcome outcome : outcomes) {
            if (outcome instanceof V3Outcome v3) {
                return v3;
            }
        }
        return null;
    }

    private static void fail(List<Write> writes, Failure failure) {
        writes.forEach(write -> write.outcome().complete(failure));
    }

    /// The approximate size in bytes.
    public static int sizeOf(Command command) {
        return switch (command) {
            case Command.Create c -> c.key().path().length() + c.value().length();
            case Command.CreateInOrder c ->
                c.directory().path().length() + c.value().length();
            case Command.Set c -> c.key().path().length() + c.value().length();
            case Command.Update c -> c.key().path().length() + c.value().length();
            case Command.CompareAndSwap c ->
                c.key().path().length()
                        + c.value().length()
                        + c.condition().prevValue().length();
            case Command.Delete c -> c.key().path().length();
            case Command.CompareAndDelete c ->
                c.key().path().length() + c.condition().prevValue().length();
            case Command.Expire _,
                    Command.SetClock _,
                    Command.BumpIndex _,
                    Command.SetVersions _,
                    Command.BeginRepair _,
                    Command.MergeMode _,
                    Command.SetTokenCredential _,
                    Command.EndRepair _,
                    Command.SetHistory _ -> 0;
            case Command.PublishMember _,
                    Command.ChangeAccess _,
                    Command.ChangeMembers _,
                    Command.Admit _,
                    Command.Leave _,
                    Command.Retire _,
                    Command.RevokeCertificates _,
                    Command.ChangeClients _,
                    Command.Adopt _ -> 256;
            case Command.V3 c -> c.content().size();
            case Command.AsOf c -> sizeOf(c.command());
        };
    }
}
