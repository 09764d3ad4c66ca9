package io.muster.member.repair;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Outbox;
import io.muster.storage.LogPosition;
import io.muster.storage.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The frame in which a member that waits for its repair offers its log, or the response of a sound voter
/// that has no leader. Like a [RepairFrame], it names its history.
///
/// @param end the end of the sender's log
/// @param previous the entry before `entries`; in a response, the one after which the sender wants more
public record LogOffer(
        boolean response, long history, LogPosition end, LogPosition previous, List<LogRecord.Entry> entries) {
    private static final int HEADER = 2 + 5 * Long.BYTES;
    private static final int ENTRY_HEADER = Long.BYTES + Integer.BYTES;

    public LogOffer {
        entries = List.copyOf(entries);
    }

    /// Reads a frame after its kind.
    ///
    /// @throws IllegalArgumentException when it is truncated
    public static LogOffer decode(ByteBuffer frame) {
        require(frame, HEADER - 1);
        boolean response = frame.get() != 0;
        long history = frame.getLong();
        LogPosition end = new LogPosition(frame.getLong(), frame.getLong());
        LogPosition previous = new LogPosition(frame.getLong(), frame.getLong());
        List<LogRecord.Entry> entries = new ArrayList<>();
        while (frame.hasRemaining()) {
            require(frame, ENTRY_HEADER);
            long term = frame.getLong();
            int length = frame.getInt();
            require(frame, length);
            byte[] payload = new byte[length];
            frame.get(payload);
            entries.add(new LogRecord.Entry(previous.index() + entries.size() + 1, term, payload));
        }
        return new LogOffer(response, history, end, previous, entries);
    }

    private static void require(ByteBuffer frame, int bytes) {
        if (bytes < 0 || frame.remaining() < bytes) {
            throw new IllegalArgumentException("truncated log offer");
        }
    }

    ByteBuffer encode() {
        int size = HEADER
                + entries.stream()
                        .mapToInt(entry -> ENTRY_HEADER + entry.payload().length)
                        .sum();
        ByteBuffer frame = Outbox.newFrame(size)
                .put(FrameKind.LOG_OFFER)
                .put((byte) (response ? 1 : 0))
                .putLong(history)
                .putLong(end.term())
                .putLong(end.index())
                .putLong(previous.term())
                .putLong(previous.index());
        for (LogRecord.Entry entry : entries) {
            frame.putLong(entry.term()).putInt(entry.payload().length).put(entry.payload());
        }
        return frame.flip();
    }
}
