package io.muster.traffic.inventory;

import io.muster.common.tls.CertificateExpiry;
import io.muster.common.tls.ChainDates;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The counters of one client. Thread-safe, and a request of a busy client rarely takes a lock.
public final class TrackedClient {
    private static final int WINDOW_TICKS = 5;
    private static final int UNSAMPLED_PER_TICK = 32;
    private static final int SAMPLING = 32;
    private static final double SECOND = 1e9;

    final String name;
    final String address;
    final String via;
    volatile @Nullable ShownCertificate certificate;

    private final ClientInventory inventory;
    private final String claimedBy;
    private final @Nullable ChainDates chain;
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong usedAt;
    private volatile long sampleAfter = UNSAMPLED_PER_TICK;
    private volatile boolean dropped;

    // Guarded by this. The marks are those of the last ticks, oldest first.
    private final Mark[] marks = new Mark[WINDOW_TICKS];
    private final BusyPrefixes prefixes = new BusyPrefixes();
    private int holds;
    private int watches;
    private long leftAt;
    private @Nullable List<ChainDates.Link> trustedBefore;
    private List<CertificateExpiry> cas = List.of();

    private record Mark(long nanos, long requests, long bytes) {}

    // The chain is null unless the certificate is from a CA of the operator's own.
    TrackedClient(
            ClientInventory inventory,
            String name,
            String address,
            String via,
            String claimedBy,
            @Nullable ChainDates chain) {
        this.claimedBy = claimedBy;
        this.chain = chain;
        this.inventory = inventory;
        this.name = name;
        this.address = address;
        this.via = via;
        this.leftAt = inventory.now();
        this.usedAt = new AtomicLong(leftAt);
        Arrays.fill(marks, new Mark(leftAt, 0, 0));
    }

    /// Counts a request.
    ///
    /// @param key gives the start of its key, or an empty text; called only for a sample of the requests
    public <R> void request(R request, long size, Function<R, String> key) {
        usedAt.lazySet(inventory.now());
        bytes.addAndGet(size);
        if (requests.incrementAndGet() <= sampleAfter) {
            sample(key.apply(request), 1);
        } else if (ThreadLocalRandom.current().nextInt(SAMPLING) == 0) {
            sample(key.apply(request), SAMPLING);
        }
    }

    /// Counts the bytes of a response or an event.
    public void sent(long size) {
        bytes.addAndGet(size);
    }

    /// Notes that it has opened a connection or a lasting call. It is present until each has been released.
    public synchronized void hold() {
        if (holds++ == 0 && dropped) {
            inventory.lose(this, 1);
        }
    }

    public synchronized void release() {
        leftAt = inventory.now();
        if (--holds == 0 && dropped) {
            inventory.lose(this, -1);
        }
    }

    /// Changes the number of its open watches.
    public synchronized void watches(int change) {
        watches += change;
    }

    /// Whether the inventory has forgotten it, so that further requests need a new one.
    public boolean isDropped() {
        return dropped;
    }

    /// Marks it as forgotten, and returns whether it is present.
    synchronized boolean drop() {
        dropped = true;
        return holds > 0;
    }

    synchronized void tick(long now) {
        long count = requests.get();
        if (count != marks[WINDOW_TICKS - 1].requests) {
            prefixes.decay();
        }
        System.arraycopy(marks, 1, marks, 0, WINDOW_TICKS - 1);
        marks[WINDOW_TICKS - 1] = new Mark(now, count, bytes.get());
        sampleAfter = count + UNSAMPLED_PER_TICK;
    }

    long requests() {
        return requests.get();
    }

    synchronized double recentLoad() {
        return SeenClient.load((double) (requests.get() - marks[0].requests), (double) (bytes.get() - marks[0].bytes));
    }

    /// 0 while it is present.
    synchronized long absentNanos(long now) {
        return holds > 0 ? 0 : Math.max(1, Math.min(now - leftAt, now - usedAt.get()));
    }

    synchronized SeenClient seen(
            long now, String member, String machine, List<ChainDates.Link> trusted, boolean rejected) {
        if (chain != null && !trusted.equals(trustedBefore)) {
            trustedBefore = trusted;
            cas = chain.expiries(trusted).stream().skip(1).toList();
        }
        ShownCertificate shown = certificate;
        double seconds = Math.max(1, (now - marks[0].nanos) / SECOND);
        return new SeenClient(
                name,
                address,
                via,
                machine,
                shown == null ? null : shown.with(cas),
                rejected,
                holds > 0,
                watches,
                TimeUnit.NANOSECONDS.toMillis(Math.max(0, now - usedAt.get())),
                TimeUnit.NANOSECONDS.toMillis(absentNanos(now)),
                requests.get(),
                Math.round(10 * (requests.get() - marks[0].requests) / seconds) / 10.0,
                Math.rint((bytes.get() - marks[0].bytes) / seconds),
                prefixes.busiest(),
                List.of(member),
                claimedBy);
    }

    private synchronized void sample(String key, int weight) {
        if (!key.isEmpty()) {
            prefixes.add(key, weight);
        }
    }
}
