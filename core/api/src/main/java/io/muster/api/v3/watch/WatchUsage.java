package io.muster.api.v3.watch;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.admission.Budget;
import io.muster.common.admission.MemoryPool;
import io.muster.common.os.HeapShare;
import io.muster.grpc.v3.Event;
import io.muster.http.server.Limit;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.events.Interest;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// What the watches of a member use: their limits, which follow from the heap, and their metrics.
final class WatchUsage {
    /// The heap that a watch with short keys takes at most.
    private static final int WATCH_BYTES = 1024;

    /// The bytes of `key` and `range_end` that fit into [#WATCH_BYTES], which holds them twice.
    private static final int KEY_BYTES = 256;

    /// What etcd adds to `--max-request-bytes` for the size of a fragment.
    private static final long FRAGMENT_ALLOWANCE = 512 << 10;

    /// The most that a response takes besides its events.
    private static final int HEAD_BYTES = 64;

    /// Larger events leave some memory to the others, because a stalled client keeps them.
    private static final int ORDINARY_BYTES = 256 << 10;

    private static final int SMALL_BYTES = 16 << 10;

    final AtomicLong streams;
    final AtomicLong watches;
    final AtomicLong lagging;
    final AtomicLong sentEvents;
    final AtomicLong queuedEvents;

    /// Watches; see [#weight].
    final Budget member;

    /// Half of the member's limit, which leaves room for the other streams of a connection.
    final long perStream;

    /// The limit of [#heldBytes], and that of the revisions that wait for the loop.
    final long maxQueuedBytes;

    /// The memory of the responses that wait for their clients, on all streams. Transports release it on any thread.
    final AtomicLong heldBytes = new AtomicLong();

    private final long fragmentBytes;

    WatchUsage(long heapBytes, int maxRequestBytes, MemoryPool memory, MeterRegistry meters) {
        fragmentBytes = maxRequestBytes + FRAGMENT_ALLOWANCE - HEAD_BYTES;
        long most = HeapShare.V3_WATCHES.of(heapBytes) / WATCH_BYTES;
        member = new Limit(
                "v3-watches", "its limit of " + most + " v3 watches", most, memory.lasting(WATCH_BYTES), meters);
        perStream = most / 2;
        maxQueuedBytes = HeapShare.V3_WATCH_RESPONSES.of(heapBytes);
        streams = gauge("watch_stream_total", "Open watch streams.", meters);
        watches = gauge("watcher_total", "Watches on all streams.", meters);
        lagging = gauge("slow_watcher_total", "Watches that are behind the store.", meters);
        sentEvents = gauge("events_total", "Events sent to watches.", meters);
        queuedEvents = gauge("pending_events_total", "Events that wait for their clients.", meters);
    }

    /// Whether there is memory for events whose client is ready.
    boolean maySend(long bytes) {
        int sixteenths = bytes > ORDINARY_BYTES ? 14 : bytes > SMALL_BYTES ? 15 : 16;
        return bytes == 0 || heldBytes.get() + bytes <= maxQueuedBytes / 16 * sixteenths;
    }

    /// Whether there is memory for a response whose client is not ready. Such clients cannot take all of it.
    boolean mayQueue(long bytes) {
        return heldBytes.get() + bytes <= maxQueuedBytes / 4 * 3;
    }

    /// The size of events at which a response is split into fragments.
    long responseBytes(Interest interest) {
        return interest.fragment() ? fragmentBytes : Long.MAX_VALUE;
    }

    LoadedEvents batch(List<Event> events, Interest interest) {
        return new LoadedEvents(events, responseBytes(interest), this);
    }

    /// How many watches one counts as: more than one if its keys are long.
    static long weight(KeyRange range) {
        ByteString end = range.end();
        return 1 + (range.start().size() + (end == null ? 0L : end.size())) / KEY_BYTES;
    }

    private static AtomicLong gauge(String name, String help, MeterRegistry meters) {
        AtomicLong value = new AtomicLong();
        Gauge.builder("etcd_debugging_mvcc_" + name, value, AtomicLong::get)
                .description(help)
                .strongReference(true)
                .register(meters);
        return value;
    }
}
