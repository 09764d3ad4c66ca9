package io.muster.traffic.limit;

import io.muster.common.admission.Allowance;
import io.muster.host.loop.Scheduler;
import io.muster.traffic.Sender;
import io.muster.traffic.limit.NameQueue.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces the request limits on one member. Thread-safe; no method blocks.
///
/// A request above its limit waits in the order of arrival. It is refused only after its whole wait, even if it had no
/// chance, so a client that retries at once sends at most two requests per second for each one that it keeps open.
public final class Throttle {

    /// Limits nobody.
    public static final Throttle NONE = new Throttle(Map::of, _ -> false, new Room(0, 0), Scheduler.SYSTEM);

    private static final long SHORTEST_TICK = Duration.ofMillis(1).toNanos();

    // Waiting requests notice a change of their limit within this time.
    private static final long LONGEST_TICK = Duration.ofMillis(50).toNanos();

    private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

    private final Supplier<Map<String, Integer>> limits;
    private final Predicate<String> isRoot;
    private final Room room;
    private final Scheduler scheduler;

    // Guarded by this.
    private final Map<Account, NameQueue> queues = new HashMap<>();
    private int places;
    private long bytes;
    private long delayed;
    private long refused;

    /// @param claimant the certificate that claims the name, so that it cannot use up the owner's rate; null if the
    ///     name is proven
    private record Account(String name, @Nullable String claimant) {}

    /// What all waiting requests may hold. One name gets half of what the others leave.
    public record Room(int requests, long bytes) {}

    /// How long a request waits. Each time is below the usual timeouts of such clients, so that they see the error.
    public enum Wait {
        /// etcd's v2 clients try another member after a second.
        V2(500, 800),
        V3(1000, 1500),

        /// A refusal would end all watches of the stream, so it outlasts the calls before it.
        WATCH(10_000, 10_500),

        /// etcd's client logs in before it resumes keepalives. Beyond a second's worth, logins wait like [#V3].
        LOGIN(10_000, 10_500);

        private final long least;
        private final long most;

        Wait(int leastMillis, int mostMillis) {
            this.least = Duration.ofMillis(leastMillis).toNanos();
            this.most = Duration.ofMillis(mostMillis).toNanos();
        }

        // With equal times, the requests of a flood would all be refused, and return, at the same moment.
        private long nanos(long random) {
            return least + Math.floorMod(random, most - least);
        }
    }

    /// @param limits requests per second by name; read for every request
    /// @param isRoot whether a name is that of a user with the root role
    public Throttle(Supplier<Map<String, Integer>> limits, Predicate<String> isRoot, Room room, Scheduler scheduler) {
        this.limits = limits;
        this.isRoot = isRoot;
        this.room = room;
        this.scheduler = scheduler;
    }

    /// Whether no limit is set.
    public boolean isIdle() {
        return limits.get().isEmpty();
    }

    /// Whether the user, the certificate or the claim has a limit, and the sender does not act as root.
    ///
    /// @param provenName the user that the sender has proven to be; empty for none
    public boolean appliesTo(Sender sender, String provenName) {
        Map<String, Integer> now = limits.get();
        return (now.containsKey(sender.user())
                        || now.containsKey(sender.certificateName())
                        || now.containsKey(sender.claimedName()))
                && !isRoot.test(provenName);
    }

    /// Counts a request against the limits of all its names. Completes on any thread.
    ///
    /// @param sender one that this throttle [#appliesTo]
    /// @param size the bytes that the request holds while it waits
    /// @param abandoned whether the client has left, so that the request needs no turn; must not block
    public CompletableFuture<Turn> enter(Sender sender, long size, Wait wait, BooleanSupplier abandoned) {
        long counted = size > Allowance.FREE_BYTES ? size : 0;
        long arrival = scheduler.nanoTime();
        List<Account> accounts = new ArrayList<>(List.of(new Account(sender.name(), null)));
        if (!sender.certificateName().equals(sender.name())) {
            accounts.add(new Account(sender.certificateName(), null));
        }
        if (!sender.claimedName().equals(sender.name()) && !sender.claimedName().equals(sender.certificateName())) {
            accounts.add(new Account(sender.claimedName(), sender.certificateName()));
        }
        CompletableFuture<Turn> last = Turn.NOW;
        for (Account account : accounts) {
            last = last.thenCompose(turn -> turn instanceof Turn.Granted
                    ? enter(account, counted, wait, arrival, abandoned)
                    : CompletableFuture.completedFuture(turn));
        }
        return last;
    }

    /// The number of requests that wait for their turn or their error.
    public synchronized int waiting() {
        return places;
    }

    /// The number of turns so far that were granted after a wait.
    public synchronized long delayed() {
        return delayed;
    }

    public synchronized long refused() {
        return refused;
    }

    private synchronized CompletableFuture<Turn> enter(
            Account account, long size, Wait wait, long arrival, BooleanSupplier abandoned) {
        Integer rate = limits.get().get(account.name());
        if (rate == null) {
            return Turn.NOW;
        }
        NameQueue queue = queue(account, rate);
        if (queue.waiting.isEmpty() && queue.takeToken()) {
            return Turn.NOW;
        }
        if (!fits(1, queue.places, places, room.requests())) {
            refused++;
            return CompletableFuture.completedFuture(queue.refusal(AT_ONCE));
        }
        Wait given = wait == Wait.LOGIN && queue.logins >= rate ? Wait.V3 : wait;
        // The first in the queue always gets its turn, so a client that sends one request at a time sees no error.
        long timeout = Math.max(
                queue.waiting.isEmpty() ? queue.nanosToToken() + SHORTEST_TICK : 0,
                arrival + given.nanos(scheduler.random()) - scheduler.nanoTime());
        if (size > 0 && !fits(size, queue.bytes, bytes, room.bytes())) {
            return CompletableFuture.completedFuture(refuseLater(queue, timeout));
        }
        Waiter waiter = new Waiter(size, given == Wait.LOGIN, abandoned, new CompletableFuture<>());
        queue.waiting.add(waiter);
        queue.logins += waiter.login() ? 1 : 0;
        occupy(queue, 1, size);
        scheduler.after(timeout, () -> expire(queue, waiter));
        scheduleTick(queue);
        return waiter.turn();
    }

    private NameQueue queue(Account account, int rate) {
        NameQueue queue = queues.get(account);
        if (queue == null) {
            Map<String, Integer> now = limits.get();
            queues.values().removeIf(old -> old.places == 0 && !now.containsKey(old.name));
            queue = new NameQueue(account.name(), rate, scheduler::nanoTime);
            queues.put(account, queue);
        }
        queue.limitTo(rate);
        return queue;
    }

    private static boolean fits(long wanted, long own, long used, long most) {
        return own + wanted <= (most - (used - own)) / 2;
    }

    private Turn refuseLater(NameQueue queue, long nanos) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        refused++;
        occupy(queue, 1, 0);
        scheduler.after(nanos, () -> {
            occupy(queue, -1, 0);
            due.complete(null);
        });
        return queue.refusal(due);
    }

    private synchronized void occupy(NameQueue queue, int morePlaces, long moreBytes) {
        queue.places += morePlaces;
        queue.bytes += moreBytes;
        places += morePlaces;
        bytes += moreBytes;
    }

    private void scheduleTick(NameQueue queue) {
        if (!queue.ticking && !queue.waiting.isEmpty()) {
            queue.ticking = true;
            scheduler.after(Math.clamp(queue.nanosToToken(), SHORTEST_TICK, LONGEST_TICK), () -> tick(queue));
        }
    }

    // Turns complete outside the lock, because they run their requests.
    private void tick(NameQueue queue) {
        List<Runnable> decisions = new ArrayList<>();
        synchronized (this) {
            queue.ticking = false;
            grant(queue, decisions);
            scheduleTick(queue);
        }
        decisions.forEach(Runnable::run);
    }

    private void expire(NameQueue queue, Waiter waiter) {
        List<Runnable> decisions = new ArrayList<>();
        synchronized (this) {
            // The next tick may be late.
            grant(queue, decisions);
            if (queue.waiting.contains(waiter)) {
                decide(queue, waiter, queue.refusal(AT_ONCE), decisions);
            }
        }
        decisions.forEach(Runnable::run);
    }

    private void grant(NameQueue queue, List<Runnable> decisions) {
        Integer rate = limits.get().get(queue.name);
        if (rate != null) {
            queue.limitTo(rate);
        }
        while (!queue.waiting.isEmpty()) {
            Waiter first = queue.waiting.getFirst();
            if (first.abandoned().getAsBoolean()) {
                decide(queue, first, queue.refusal(AT_ONCE), decisions);
            } else if (rate == null || queue.takeToken()) {
                decide(queue, first, Turn.GRANTED, decisions);
            } else {
                return;
            }
        }
    }

    private void decide(NameQueue queue, Waiter waiter, Turn turn, List<Runnable> decisions) {
        queue.waiting.remove(waiter);
        queue.logins -= waiter.login() ? 1 : 0;
        occupy(queue, -1, -waiter.bytes());
        if (turn instanceof Turn.Granted) {
            delayed++;
        } else {
            refused++;
        }
        decisions.add(() -> waiter.turn().complete(turn));
    }
}
