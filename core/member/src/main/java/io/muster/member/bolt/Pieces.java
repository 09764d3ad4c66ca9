package io.muster.member.bolt;

import io.muster.common.bytes.ByteSink;
import java.util.Arrays;
import java.util.function.Consumer;

/// Cuts a stream into arrays of one size. Only the last may be shorter.
public final class Pieces implements ByteSink {
    private final byte[] piece;
    private final Consumer<byte[]> receiver;
    private int filled;

    public Pieces(int size, Consumer<byte[]> receiver) {
        this.piece = new byte[size];
        this.receiver = receiver;
    }

    @Override
    public void take(byte[] bytes, int offset, int count) {
        for (int done = 0; done < count; ) {
            int now = Math.min(count - done, piece.length - filled);
            System.arraycopy(bytes, offset + done, piece, filled, now);
            done += now;
            filled += now;
            if (filled == piece.length) {
                flush();
            }
        }
    }

    /// Passes on the rest. Call it at the end.
    public void flush() {
        if (filled > 0) {
            receiver.accept(Arrays.copyOf(piece, filled));
            filled = 0;
        }
    }
}
