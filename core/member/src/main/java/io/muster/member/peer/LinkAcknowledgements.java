package io.muster.member.peer;

import java.time.Duration;

/// The check that the other side of a link still receives data.
///
/// TCP alone detects a failure too late. When a cable is cut, there is no notice. After the repair, a
/// connection waits as long again before its next attempt. So the receiver responds to bytes with
/// [#announcing], unless it has done so within the last [#PAUSE]. Bytes that are sent later than that
/// after an acknowledgement must therefore cause another one. The first one comes with the welcome; a build
/// that does not send it never acknowledges, and is not checked. Times are those of [System#nanoTime]. Not
/// thread-safe.
final class LinkAcknowledgements {
    // Builds that send this know neither frames with checksums nor log entries that set the clock.
    private static final int VERSION_ZERO = 6;

    /// The receiver acknowledges at most this often, so that throughput does not suffer.
    static final Duration PAUSE = Duration.ofMillis(500);

    // Twice the pause, because the two clocks may run at different speeds.
    private static final long SURELY_ANSWERED_NANOS = 2 * PAUSE.toNanos();

    private final long patienceNanos;
    private boolean acknowledges;
    private boolean awaited;
    private long awaitedSince;
    private long receivedAt;

    /// @param patience how long an acknowledgement may take
    LinkAcknowledgements(Duration patience) {
        this.patienceNanos = patience.toNanos();
    }

    /// The acknowledgement of a member that supports this cluster version. Every build accepts any byte, so a
    /// member can publish its version before the log may hold it.
    static byte announcing(int version) {
        return (byte) (VERSION_ZERO + version);
    }

    /// The cluster version that the sender of an acknowledgement supports.
    static int versionIn(byte acknowledgement) {
        return Math.max(0, Byte.toUnsignedInt(acknowledgement) - VERSION_ZERO);
    }

    /// Records that bytes have been written to the connection.
    void sent(long now) {
        if (acknowledges && !awaited && now - receivedAt >= SURELY_ANSWERED_NANOS) {
            awaited = true;
            awaitedSince = now;
        }
    }

    /// Records an acknowledgement.
    void received(long now) {
        acknowledges = true;
        awaited = false;
        receivedAt = now;
    }

    /// Whether an acknowledgement is overdue.
    boolean isMissing(long now) {
        return awaited && now - awaitedSince >= patienceNanos;
    }
}
