package io.muster.member.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.IteratingCallback;

/// The writer of an [InboundLink]'s return path, which carries acknowledgements and frames to a
/// [ReturnReader]. While this member can dial the other one, nothing large is sent here, so no buffer on the
/// way holds up urgent frames. May be used from any thread, and never blocks.
final class ReturnWriter implements Wire {
    private final EndPoint endPoint;
    private final Flusher flusher = new Flusher();

    // Guarded by this.
    private final FrameQueue waiting;
    private boolean withinFrame;

    ReturnWriter(EndPoint endPoint, FrameQueue waiting) {
        this.endPoint = endPoint;
        this.waiting = waiting;
    }

    /// Sends the welcome or an acknowledgement.
    void answer(byte... bytes) {
        var _ = send(ByteBuffer.wrap(bytes), Order.URGENT);
    }

    @Override
    public boolean send(ByteBuffer frame, Order order) {
        synchronized (this) {
            if (!endPoint.isOpen() || !waiting.add(frame, order)) {
                return false;
            }
        }
        flusher.iterate();
        return true;
    }

    @Override
    public void close() {
        endPoint.close();
    }

    private synchronized List<ByteBuffer> nextSlices() {
        List<ByteBuffer> slices = new ArrayList<>();
        int room = LinkChannel.SLICE_BYTES;
        while (room > 0) {
            ByteBuffer frame = waiting.next();
            if (frame == null) {
                break;
            }
            if (!withinFrame && frame.remaining() - 4 > ReturnReader.SHORT_FRAME_MAX) {
                slices.add(ByteBuffer.wrap(new byte[] {ReturnReader.LONG_FRAME}));
            }
            int count = Math.min(room, frame.remaining());
            slices.add(frame.slice(frame.position(), count));
            frame.position(frame.position() + count);
            room -= count;
            withinFrame = !waiting.written(count);
        }
        return slices;
    }

    // It stops at a failure, which the link's reader detects too.
    private final class Flusher extends IteratingCallback {
        @Override
        protected Action process() {
            List<ByteBuffer> slices = nextSlices();
            if (slices.isEmpty()) {
                return Action.IDLE;
            }
            endPoint.write(this, slices.toArray(ByteBuffer[]::new));
            return Action.SCHEDULED;
        }

        @Override
        public InvocationType getInvocationType() {
            return InvocationType.NON_BLOCKING;
        }
    }
}
