package io.muster.bench.watch;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// One watching client: its connection, and its position in the response.
final class Watcher {
    private final SocketChannel channel;
    private final WatchKind kind;
    private boolean inHead = true;
    private int headBytes;
    private long tail;

    /// The result of a read.
    enum Progress {
        NOTHING,
        REGISTERED,
        TOLD
    }

    Watcher(SocketChannel channel, WatchKind kind) {
        this.channel = channel;
        this.kind = kind;
    }

    SocketChannel channel() {
        return channel;
    }

    /// Sends the request for the next event. Every socket can take it at once.
    void ask(ByteBuffer request) throws IOException {
        inHead = true;
        headBytes = 0;
        tail = 0;
        channel.write(request);
        if (request.hasRemaining()) {
            throw new IOException("a request did not fit into the buffer of its socket");
        }
    }

    /// Reads the available bytes.
    ///
    /// @throws IOException when the server closed the connection or rejected the watch
    Progress read(ByteBuffer buffer) throws IOException {
        if (channel.read(buffer.clear()) < 0) {
            throw new EOFException("the server hung up on a watch");
        }
        Progress progress = Progress.NOTHING;
        for (buffer.flip(); buffer.hasRemaining(); ) {
            byte read = buffer.get();
            tail = ResponseTail.plus(tail, read);
            if (inHead) {
                requireOk(read);
                if (kind.isHead(tail)) {
                    inHead = false;
                    tail = 0;
                    progress = Progress.REGISTERED;
                }
            } else if (kind.isEvent(tail)) {
                progress = Progress.TOLD;
            }
        }
        return progress;
    }

    private void requireOk(byte read) throws IOException {
        if (headBytes < kind.status().length() && read != kind.status().charAt(headBytes)) {
            throw new IOException("a watch was not answered with 200");
        }
        headBytes++;
    }
}
