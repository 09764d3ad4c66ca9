package io.muster.http.page;

import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.common.tls.Digests;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Content;

/// A rendered page or update. It counts against the port's budget for responses until its client has read it. Writes
/// beyond a limit throw [PageRefused].
final class PageBuffer extends OutputStream {
    static final int BYTES_MAX = 8 << 20;

    private static final int BLOCK_BYTES = 16 << 10;
    private static final int SMALL_BYTES = 64 << 10;
    private static final long SEND_SECONDS = 60;

    private final Budget budget;
    private final Reservation reservation;
    private final Deque<ByteBuffer> blocks = new ArrayDeque<>();

    PageBuffer(Budget budget) {
        this.budget = budget;
        this.reservation = budget.reserve();
    }

    /// Whether half of the budget is free. Large pages and open tabs need that, so they leave room for small pages
    /// and for the API.
    static boolean isAmple(Budget budget) {
        return budget.used() < budget.most() / 2;
    }

    @Override
    public void write(int b) {
        room().put((byte) b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int done = 0;
        while (done < length) {
            ByteBuffer block = room();
            int count = Math.min(length - done, block.remaining());
            block.put(bytes, offset + done, count);
            done += count;
        }
    }

    byte[] digest() {
        MessageDigest digest = Digests.sha256();
        blocks.forEach(block -> digest.update(block.duplicate().flip()));
        return digest.digest();
    }

    long size() {
        return blocks.stream().mapToLong(ByteBuffer::position).sum();
    }

    /// Blocks until the client has accepted all bytes, and releases them on the way.
    ///
    /// @param last whether they end the response
    void sendTo(Content.Sink client, boolean last) throws IOException {
        long start = System.nanoTime();
        while (!blocks.isEmpty()) {
            // The port's minimum rate alone would let a client hold a large page for hours.
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(SEND_SECONDS)) {
                throw new IOException("the client did not read a page within " + SEND_SECONDS + " s");
            }
            ByteBuffer block = blocks.removeFirst();
            Content.Sink.write(client, last && blocks.isEmpty(), block.flip());
            reservation.shrink(BLOCK_BYTES);
        }
    }

    /// Releases the memory.
    @Override
    public void close() {
        blocks.clear();
        reservation.close();
    }

    private ByteBuffer room() {
        if (blocks.isEmpty() || !blocks.getLast().hasRemaining()) {
            int size = blocks.size() * BLOCK_BYTES;
            if (size >= BYTES_MAX) {
                throw new PageRefused("the page is larger than " + BYTES_MAX + " bytes; use the API instead");
            }
            if ((size >= SMALL_BYTES && !isAmple(budget)) || !reservation.grow(BLOCK_BYTES)) {
                throw new PageRefused(budget.refusal());
            }
            blocks.add(ByteBuffer.allocate(BLOCK_BYTES));
        }
        return blocks.getLast();
    }
}
