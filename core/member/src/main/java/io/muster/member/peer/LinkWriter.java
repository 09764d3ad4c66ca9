package io.muster.member.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.time.Duration;

/// The writer of one connection of an [OutboundLink]. A sender writes to the socket itself, which saves a
/// thread switch per frame, and leaves the rest to the link's thread. Frames wait until [#begin]. May be
/// used from any thread.
final class LinkWriter implements Wire {
    private final LinkChannel channel;
    private final Selector selector;
    private final FrameQueue waiting;
    private final LinkAcknowledgements acknowledgements;
    private boolean begun;
    private volatile boolean closed;

    /// @param selector that of the link's thread
    /// @param timeout how long an acknowledgement may take
    LinkWriter(LinkChannel channel, Selector selector, FrameQueue waiting, Duration timeout) {
        this.channel = channel;
        this.selector = selector;
        this.waiting = waiting;
        this.acknowledgements = new LinkAcknowledgements(timeout);
    }

    synchronized void begin() {
        begun = true;
    }

    @Override
    public synchronized boolean send(ByteBuffer frame, Order order) {
        if (closed || !begun || !waiting.isEmpty()) {
            return !closed && waiting.add(frame, order);
        }
        try {
            var _ = channel.write(frame);
            acknowledgements.sent(System.nanoTime());
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            // Nothing may overtake the rest of a frame. After a failure, the link's thread meets it too.
            boolean unwritten = frame.hasRemaining() && waiting.add(frame, Order.BARRIER);
            if (unwritten || !channel.isSent()) {
                selector.wakeup();
            }
        }
    }

    /// Makes the link's thread end the connection.
    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }

    /// Returns whether everything has been written.
    synchronized boolean writeWaiting() throws IOException {
        if (closed) {
            throw new IOException("another process runs at the member's listed address");
        }
        if (!channel.isSent()) {
            channel.write(ByteBuffer.allocate(0));
        }
        return writeQueue();
    }

    /// Whether an acknowledgement is overdue.
    ///
    /// @param received whether one has just arrived
    synchronized boolean isDeaf(boolean received) {
        long now = System.nanoTime();
        if (received) {
            acknowledgements.received(now);
        }
        return acknowledgements.isMissing(now);
    }

    private boolean writeQueue() throws IOException {
        for (ByteBuffer next = waiting.next(); next != null; next = waiting.next()) {
            int count = channel.write(next);
            acknowledgements.sent(System.nanoTime());
            if (!waiting.written(count)) {
                return false;
            }
        }
        return channel.isSent();
    }
}
