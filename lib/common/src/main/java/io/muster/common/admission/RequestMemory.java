package io.muster.common.admission;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The memory of one of the [RequestStages], and the requests that wait for it. Thread-safe.
///
/// A request gets its whole declared size at once, so partial requests cannot block each other. Small and large
/// requests have separate queues, and each kind leaves a part of the budget to the other. When a queue stands still,
/// clients that hold memory and hardly send lose it. The connections in a queue take turns.
///
/// If single requests may exceed the budget, they take turns, and small ones keep their part beside them.
public final class RequestMemory {
    static final Duration TICK = Duration.ofMillis(250);

    /// A client is slow if it takes this long for [#PROGRESS_BYTES]. Ticks do not count a pause of this process.
    static final int SLOW_TICKS = 8;

    static final int PROGRESS_BYTES = 256 << 10;
    static final int SMALL_BYTES = 128 << 10;

    private static final CompletableFuture<Optional<Shortage>> GRANTED =
            CompletableFuture.completedFuture(Optional.empty());

    private final Budget budget;
    private final long smallPart;
    private final long singleBytes;
    private final long patienceTicks;
    private final Executor afterTick;

    // Guarded by this, like the fields of lanes and claims.
    private final Lane small = new Lane();
    private final Lane large = new Lane();
    private final Lane growing = new Lane();
    private @Nullable Claim overdrawn;
    private long ticks;
    private long newestFirstUntil;
    private boolean ticking;

    private static final class Lane {
        final RoundRobinQueue<Claim> waiting = new RoundRobinQueue<>(claim -> claim.connection);
        final SequencedSet<Claim> arriving = new LinkedHashSet<>();
        long held;
        long movedTick;
    }

    /// Memory that nobody holds yet.
    ///
    /// @param parts large requests leave one of this many parts of the budget to small ones
    /// @param singleBytes the most for one request, which may be more than the budget
    /// @param patience how long a queue may stand still before its requests are rejected; zero to reject at once
    RequestMemory(Budget budget, int parts, long singleBytes, Duration patience) {
        this(
                budget,
                parts,
                singleBytes,
                patience,
                CompletableFuture.delayedExecutor(TICK.toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
    }

    RequestMemory(Budget budget, int parts, long singleBytes, Duration patience, Executor afterTick) {
        this.budget = budget;
        this.smallPart = budget.most() / parts;
        this.singleBytes = singleBytes;
        // Slow clients must lose their memory before those that wait for it are rejected.
        this.patienceTicks = patience.isZero() ? 0 : Math.max(patience.dividedBy(TICK), 4L * SLOW_TICKS);
        this.afterTick = afterTick;
    }

    /// The memory of one request.
    public final class Claim implements AutoCloseable {
        private final Object connection;

        // Small requests never take the lock.
        private volatile boolean counted;
        private volatile boolean closed;

        private Lane lane = small;
        private long held;
        private long wanted;
        private long waitTick;
        private CompletableFuture<Optional<Shortage>> turn = GRANTED;
        private Consumer<Shortage> onSlow = _ -> {};
        private long progressBytes;
        private long progressTick;

        private Claim(Object connection) {
            this.connection = connection;
        }

        /// Changes to this size, and completes on any thread once it has. One change at a time.
        public CompletableFuture<Optional<Shortage>> resize(long bytes) {
            if (!counted && bytes <= Allowance.FREE_BYTES) {
                return GRANTED;
            }
            Optional<Shortage> excess = excess(bytes);
            if (excess.isPresent()) {
                return CompletableFuture.completedFuture(excess);
            }
            counted = true;
            CompletableFuture<Optional<Shortage>> result = new CompletableFuture<>();
            change(after -> {
                turn = result;
                wanted = bytes;
                if (closed) {
                    answer(Optional.of(exhausted()), after);
                } else if (bytes <= held) {
                    budget.leave(held - bytes);
                    granted(after);
                } else if (waits()) {
                    enqueue();
                } else if (budget.enter(bytes - held)) {
                    granted(after);
                } else {
                    answer(Optional.of(exhausted()), after);
                }
            });
            return result;
        }

        /// Like [#resize], for a request whose size is not known yet.
        public CompletableFuture<Optional<Shortage>> resizeForAtMost(long bytes) {
            return resize(Math.min(bytes, budget.most()));
        }

        /// Reports that the request depends on its client from now until [#arrived].
        ///
        /// @param slow must end the request. Called on any thread, and again until it has.
        public void arriving(Consumer<Shortage> slow) {
            synchronized (RequestMemory.this) {
                if (counted && !closed) {
                    onSlow = slow;
                    progressTick = ticks;
                    lane.arriving.add(this);
                }
            }
        }

        /// Reports further bytes of an arriving request.
        public void received(long bytes) {
            synchronized (RequestMemory.this) {
                progressBytes += bytes;
                if (progressBytes >= PROGRESS_BYTES) {
                    progressBytes = 0;
                    progressTick = ticks;
                }
            }
        }

        /// Reports that the request is complete, so that it keeps its memory however long it waits for the next stage.
        public void arrived() {
            if (counted) {
                synchronized (RequestMemory.this) {
                    lane.arriving.remove(this);
                }
            }
        }

        /// Ends a pending [#resize] with a shortage. What the request has already stays.
        public void stopWaiting() {
            change(this::dequeue);
        }

        /// Releases the memory, and ends a pending [#resize] with a shortage.
        @Override
        public void close() {
            closed = true;
            if (counted) {
                change(after -> {
                    dequeue(after);
                    lane.arriving.remove(this);
                    lane.held -= held;
                    budget.leave(held);
                    held = 0;
                    overdrawn = equals(overdrawn) ? null : overdrawn;
                });
            }
        }

        private void enqueue() {
            if (held == 0) {
                lane = wanted <= SMALL_BYTES ? small : large;
            }
            Lane queue = held == 0 ? lane : growing;
            if (queue.waiting.isEmpty()) {
                queue.movedTick = ticks;
            }
            waitTick = ticks;
            queue.waiting.add(this);
        }

        private void dequeue(List<Runnable> after) {
            if (lane.waiting.remove(this) || growing.waiting.remove(this)) {
                answer(Optional.of(exhausted()), after);
            }
        }

        private void granted(List<Runnable> after) {
            lane.held += wanted - held;
            held = wanted;
            answer(Optional.empty(), after);
        }

        private void answer(Optional<Shortage> outcome, List<Runnable> after) {
            CompletableFuture<Optional<Shortage>> pending = turn;
            turn = GRANTED;
            after.add(() -> pending.complete(outcome));
        }
    }

    /// An empty claim of a request that is alone on its connection.
    public Claim claim() {
        return new Claim(new Object());
    }

    /// An empty claim.
    ///
    /// @param connection the same object for all requests of a client connection
    public Claim claim(Object connection) {
        return new Claim(connection);
    }

    /// Whether requests wait. Otherwise they are rejected at once.
    public boolean waits() {
        return patienceTicks > 0;
    }

    /// The number of requests that wait.
    public synchronized int waiting() {
        return small.waiting.size() + large.waiting.size() + growing.waiting.size();
    }

    /// Rejects a request that needs more than any single one may have.
    Optional<Shortage> excess(long bytes) {
        if (bytes <= singleBytes) {
            return Optional.empty();
        }
        budget.countRefusal();
        return Optional.of(new Shortage(budget.excess(bytes), false));
    }

    /// Makes a change under the lock and grants what fits. The tasks that these leave run without the lock.
    private void change(Consumer<List<Runnable>> change) {
        List<Runnable> after = new ArrayList<>(2);
        synchronized (this) {
            change.accept(after);
            grant(growing, after);
            grant(large, after);
            grant(small, after);
            if (!ticking && waiting() > 0) {
                ticking = true;
                after.add(() -> afterTick.execute(() -> change(this::tick)));
            }
        }
        after.forEach(Runnable::run);
    }

    private void grant(Lane queue, List<Runnable> after) {
        while (!queue.waiting.isEmpty()) {
            Claim claim = next(queue);
            if (!(claim.held > 0 ? grow(claim) : admit(claim))) {
                return;
            }
            queue.waiting.served(claim);
            queue.movedTick = ticks;
            claim.granted(after);
        }
    }

    // After slow clients were found, more of them may be in the queue, and each would stop it again.
    private Claim next(Lane queue) {
        return ticks < newestFirstUntil ? queue.waiting.getLast() : queue.waiting.getFirst();
    }

    private boolean admit(Claim claim) {
        if (claim.lane.held > 0 && claim.lane.held + claim.wanted > part(claim.lane)) {
            return false;
        }
        if (small.held + large.held == 0 || fitsBeyondBudget(claim)) {
            // Whatever else draws on the same pool, one request proceeds.
            budget.force(claim.wanted);
            return true;
        }
        return !starvesLarge(claim) && budget.tryEnter(claim.wanted);
    }

    // One oversized request and the small ones' part do not wait for each other.
    private boolean fitsBeyondBudget(Claim claim) {
        return claim.lane.equals(large)
                ? isOversized(claim.wanted) && large.held == claim.held && small.held <= smallPart
                : isOversized(large.held) && small.held - claim.held + claim.wanted <= smallPart;
    }

    private boolean isOversized(long bytes) {
        return singleBytes > budget.most() && bytes > part(large);
    }

    private boolean starvesLarge(Claim claim) {
        return claim.wanted <= SMALL_BYTES
                && large.held == 0
                && !large.waiting.isEmpty()
                && small.held + claim.wanted + next(large).wanted > budget.most();
    }

    // All holders may need more for their parsed form, so one at a time may exceed the budget.
    private boolean grow(Claim claim) {
        if (budget.tryEnter(claim.wanted - claim.held)) {
            return true;
        }
        if (!fitsBeyondBudget(claim)) {
            if (overdrawn != null) {
                return false;
            }
            overdrawn = claim;
        }
        budget.force(claim.wanted - claim.held);
        return true;
    }

    private long part(Lane lane) {
        if (lane.equals(large)) {
            return budget.most() - smallPart;
        }
        return large.waiting.isEmpty() ? budget.most() : smallPart;
    }

    private void tick(List<Runnable> after) {
        ticking = false;
        ticks++;
        boolean stuck = false;
        for (Lane queue : List.of(growing, large, small)) {
            long standing = queue.waiting.isEmpty() ? 0 : ticks - queue.movedTick;
            stuck |= standing >= SLOW_TICKS;
            if (standing >= patienceTicks) {
                rejectOverdue(queue, after);
            }
        }
        if (stuck) {
            endSlow(large, after);
            endSlow(small, after);
        }
    }

    private void rejectOverdue(Lane queue, List<Runnable> after) {
        for (Claim claim : queue.waiting.toList()) {
            if (ticks - claim.waitTick >= patienceTicks) {
                budget.countRefusal();
                claim.dequeue(after);
            }
        }
    }

    // The oldest keep half of their lane's part, so that clients on a slow link make progress too.
    private void endSlow(Lane lane, List<Runnable> after) {
        long wanted = large.waiting.isEmpty() ? 0 : next(large).wanted;
        long keep = Math.min(part(lane) / 2, part(large) - wanted);
        for (Claim claim : lane.arriving) {
            if (ticks - claim.progressTick < SLOW_TICKS) {
                continue;
            }
            if (claim.held <= keep) {
                keep -= claim.held;
                continue;
            }
            newestFirstUntil = ticks + SLOW_TICKS;
            budget.countRefusal();
            Consumer<Shortage> slow = claim.onSlow;
            after.add(() -> slow.accept(new Shortage(
                    "the request arrived too slowly while others waited for its memory: " + budget.refusal(), true)));
        }
    }

    private Shortage exhausted() {
        return new Shortage(budget.refusal(), true);
    }
}
