package io.muster.keyspace.server.raft.engine;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A part of a snapshot for a member that lags behind. The heap does not hold the state itself: a part is
/// read from the snapshot's file when it is sent.
final class SnapshotPart {
    private final int number;
    private final int count;
    private volatile @Nullable SnapshotSource source;
    private volatile byte @Nullable [] received;

    private SnapshotPart(int number, int count, @Nullable SnapshotSource source, byte @Nullable [] received) {
        this.number = number;
        this.count = count;
        this.source = source;
        this.received = received;
    }

    /// Splits a snapshot into parts of about the usual size. Their number must be known before the snapshot
    /// is encoded, so all parts are equally large.
    ///
    /// @param partBytes the usual size
    static List<SnapshotPart> of(SnapshotSource source, long bytesExpected, int partBytes) {
        int count = Math.clamp(bytesExpected / partBytes + 1, 1, 1 << 16);
        return IntStream.range(0, count)
                .mapToObj(number -> new SnapshotPart(number, count, source, null))
                .toList();
    }

    /// A part that another member has sent.
    static SnapshotPart received(int number, int count, byte[] bytes) {
        return new SnapshotPart(number, count, null, bytes);
    }

    int number() {
        return number;
    }

    /// The number of parts in the snapshot.
    int count() {
        return count;
    }

    /// The source of the part; null for a received part that is not written yet.
    @Nullable
    SnapshotSource source() {
        return source;
    }

    /// The bytes of a received part that is not written yet; otherwise null.
    byte @Nullable [] received() {
        return received;
    }

    /// Makes a received part read its bytes from this file.
    void writtenTo(SnapshotSource file) {
        source = file;
        received = null;
    }

    /// The part's bytes; null while the snapshot is not saved yet, or when it is damaged.
    byte @Nullable [] bytes() throws IOException {
        byte[] bytes = received;
        SnapshotSource from = source;
        return bytes != null || from == null ? bytes : from.part(number, count);
    }
}
