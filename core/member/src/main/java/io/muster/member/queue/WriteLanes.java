package io.muster.member.queue;

import io.muster.common.os.HeapShare;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// The writes that wait for their turn, and the window that limits the bytes in flight. Not thread-safe.
///
/// Writes of similar size share a lane, which keeps their order. A lane sends while the window has room, and also while
/// it has less than an equal share of it. So a write waits only for writes of its own size, no size starves another,
/// and the log holds little that a small write must wait behind. Keepalives have a lane before all others.
final class WriteLanes {
    // The window grows while it holds writes back, up to what one append request carries. A slow commit resets it,
    // because on a narrow link, more bytes in flight only delay small writes.
    private static final int MIN_WINDOW_BYTES = 2 << 20;
    private static final int MAX_WINDOW_BYTES = 4 << 20;
    private static final int SLOW_COMMITS_PER_TIMEOUT = 8;
    // A small write waits for all bytes in flight. So while there are small writes, the window holds only what keeps
    // the disks and links busy, which depends on the round trip.
    private static final int SHORT_WINDOW_BYTES = 512 << 10;
    private static final long SHORT_WINDOW_NANOS = Duration.ofSeconds(1).toNanos();
    // The first lane of sizes follows that of keepalives. Each further lane is for writes of four times the size; the
    // last lane starts at 1 MiB.
    private static final int FIRST_LANE_BYTES = 1 << 10;
    private static final int LANES = 8;
    private static final long UNBUDGETED_BYTES_MAX = HeapShare.QUEUED_WRITES.bytes();

    private final Lane[] lanes = new Lane[LANES];
    private final long timeoutNanos;
    private long windowBytes = MIN_WINDOW_BYTES;
    private long shortWindowBytes = MAX_WINDOW_BYTES;
    private long shortenedNanos;
    private long unbudgetedBytes;
    private int waitingV2;

    private static final class Lane {
        final Queue<Write> waiting = new ArrayDeque<>();
        long waitingBytes;
        long bytesInFlight;
        long movedNanos;

        Lane(long nowNanos) {
            movedNanos = nowNanos;
        }

        // Waiting for its turn in a lane that moves does not count against a write's timeout.
        long timeoutStart(Write write) {
            return movedNanos - write.arrivalNanos() > 0 ? movedNanos : write.arrivalNanos();
        }
    }

    WriteLanes(long timeoutNanos, long nowNanos) {
        this.timeoutNanos = timeoutNanos;
        for (int i = 0; i < LANES; i++) {
            lanes[i] = new Lane(nowNanos);
        }
    }

    /// Returns false when too many small writes wait. Larger ones need no limit here, see [Write#unbudgetedBytes].
    boolean add(Write write) {
        if (unbudgetedBytes + write.unbudgetedBytes() > UNBUDGETED_BYTES_MAX) {
            return false;
        }
        unbudgetedBytes += write.unbudgetedBytes();
        Lane lane = laneOf(write);
        lane.waiting.add(write);
        lane.waitingBytes += write.bytes();
        waitingV2 += write.isV3() ? 0 : 1;
        return true;
    }

    /// The bytes that wait in the lanes that may send.
    long readyBytes() {
        long limit = laneLimit();
        long bytes = 0;
        for (Lane lane : lanes) {
            bytes += lane.bytesInFlight < limit ? lane.waitingBytes : 0;
        }
        return bytes;
    }

    /// Whether a write has waited since this time, or longer, in a lane that may send.
    boolean hasReadySince(long nanos) {
        long limit = laneLimit();
        for (Lane lane : lanes) {
            Write first = lane.waiting.peek();
            if (first != null && lane.bytesInFlight < limit && nanos - first.arrivalNanos() >= 0) {
                return true;
            }
        }
        return false;
    }

    boolean hasOnlyV3() {
        return waitingV2 == 0;
    }

    /// Takes the next batch, small writes first. Its bytes are in flight until [#release]. Call only while there are
    /// [#readyBytes].
    ///
    /// @param maxBytes its size, unless a single write is larger
    WriteBatch take(long number, int maxBytes) {
        long limit = laneLimit();
        List<Write> writes = new ArrayList<>();
        long bytes = 0;
        long start = 0;
        for (Lane lane : lanes) {
            if (lane.bytesInFlight >= limit) {
                continue;
            }
            for (Write next = lane.waiting.peek(); next != null; next = lane.waiting.peek()) {
                if (writes.isEmpty()) {
                    start = lane.timeoutStart(next);
                } else if (bytes + next.bytes() > maxBytes
                        // A batch times out as a whole.
                        || Math.abs(lane.timeoutStart(next) - start) > timeoutNanos / 16) {
                    break;
                }
                writes.add(removeFirst(lane));
                bytes += next.bytes();
                lane.bytesInFlight += next.bytes();
            }
        }
        return new WriteBatch(number, writes, start);
    }

    /// Notes that the batch's lanes have moved, and adapts the window.
    void committed(WriteBatch batch, long nowNanos) {
        long limit = laneLimit();
        for (Write write : batch.writes()) {
            Lane lane = laneOf(write);
            lane.movedNanos = nowNanos;
            if (lane.bytesInFlight >= limit && !lane.waiting.isEmpty()) {
                windowBytes = Math.min(MAX_WINDOW_BYTES, windowBytes + write.bytes());
            }
        }
        if (nowNanos - batch.sentNanos() > timeoutNanos / SLOW_COMMITS_PER_TIMEOUT) {
            windowBytes = MIN_WINDOW_BYTES;
        }
    }

    /// Shortens the window for a while.
    ///
    /// @param distance see [io.muster.consensus.PipelineDepth#additional]
    void shortenWindow(int distance, long nowNanos) {
        shortWindowBytes = SHORT_WINDOW_BYTES * (1L + distance);
        shortenedNanos = nowNanos;
    }

    /// Ends the effect of [#shortenWindow] once it is due.
    void restoreWindow(long nowNanos) {
        if (nowNanos - shortenedNanos > SHORT_WINDOW_NANOS) {
            shortWindowBytes = MAX_WINDOW_BYTES;
        }
    }

    void restartTimeouts(long nowNanos) {
        for (Lane lane : lanes) {
            lane.movedNanos = nowNanos;
        }
    }

    /// Returns the batch's bytes to the window, unless that has been done.
    void release(WriteBatch batch) {
        if (batch.leaveWindow()) {
            for (Write write : batch.writes()) {
                laneOf(write).bytesInFlight -= write.bytes();
            }
        }
    }

    /// Removes the writes whose lane has not moved for the timeout.
    List<Write> removeTimedOut(long nowNanos) {
        List<Write> late = new ArrayList<>();
        for (Lane lane : lanes) {
            while (!lane.waiting.isEmpty() && nowNanos - lane.timeoutStart(lane.waiting.element()) > timeoutNanos) {
                late.add(removeFirst(lane));
            }
        }
        return late;
    }

    List<Write> removeAll() {
        List<Write> all = new ArrayList<>();
        for (Lane lane : lanes) {
            while (!lane.waiting.isEmpty()) {
                all.add(removeFirst(lane));
            }
        }
        return all;
    }

    /// The number of waiting writes.
    int size() {
        int size = 0;
        for (Lane lane : lanes) {
            size += lane.waiting.size();
        }
        return size;
    }

    private Write removeFirst(Lane lane) {
        Write write = lane.waiting.remove();
        lane.waitingBytes -= write.bytes();
        unbudgetedBytes -= write.unbudgetedBytes();
        waitingV2 -= write.isV3() ? 0 : 1;
        return write;
    }

    // A lane may send while it has fewer bytes in flight.
    private long laneLimit() {
        int used = 0;
        long inFlight = 0;
        for (Lane lane : lanes) {
            used += lane.waitingBytes + lane.bytesInFlight > 0 ? 1 : 0;
            inFlight += lane.bytesInFlight;
        }
        long window = Math.min(windowBytes, shortWindowBytes);
        return inFlight < window ? window : window / used;
    }

    private Lane laneOf(Write write) {
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(write.bytes() / FIRST_LANE_BYTES);
        return lanes[write.renewsLease() ? 0 : Math.min(1 + (bits + 1) / 2, LANES - 1)];
    }
}
