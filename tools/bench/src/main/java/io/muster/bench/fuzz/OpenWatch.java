package io.muster.bench.fuzz;

import io.muster.testing.WireClient;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A watch whose response has begun. A thread of its own collects the lines until the end.
final class OpenWatch implements AutoCloseable {
    /// The value of the write that ends a watch.
    static final String LAST = "last";

    private final WireClient.Head head;
    private final WireClient connection;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);

    private OpenWatch(WireClient.Head head, WireClient connection) {
        this.head = head;
        this.connection = connection;
    }

    static OpenWatch of(String method, WireClient.Head head, WireClient connection) {
        OpenWatch watch = new OpenWatch(head, connection);
        Thread.startVirtualThread(() -> watch.gather(method));
        return watch;
    }

    private void gather(String method) {
        StringBuilder line = new StringBuilder();
        try {
            connection.copyBody(method, head, new OutputStream() {
                @Override
                public void write(int b) {
                    if (b != '\n') {
                        line.append((char) (b & 0xFF));
                        return;
                    }
                    lines.add(line.toString());
                    if (line.indexOf("\"value\":\"" + LAST + "\"") >= 0) {
                        end.countDown();
                    }
                    line.setLength(0);
                }

                @Override
                public void write(byte[] bytes, int from, int count) {
                    for (int i = from; i < from + count; i++) {
                        write(bytes[i]);
                    }
                }
            });
        } catch (IOException e) {
            // The test closed the connection. The lines show whatever a server cut off.
        }
        if (!line.isEmpty()) {
            lines.add(line.toString());
        }
        end.countDown();
    }

    /// Waits for the last write or the end of the response. A watch that was answered from history never gets
    /// the last write, so this may reach the limit.
    void awaitEnd(Duration limit) throws InterruptedException {
        var _ = end.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// The response so far.
    Answer answer() {
        return Answer.of(head, String.join("\n", lines));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
