package io.muster.fleetctl;

import io.muster.client.socket.Connection;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A connection whose streams know no timeout: a unix socket, or a program that leads to one.
final class StreamConnection implements Connection {
    private final InputStream in;
    private final OutputStream out;
    private final Closeable end;
    private @Nullable Thread alarm;

    StreamConnection(InputStream in, OutputStream out, Closeable end) {
        this.in = in;
        this.out = out;
        this.end = end;
    }

    static StreamConnection to(Path socket) throws IOException {
        return of(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    }

    static StreamConnection of(SocketChannel channel) {
        return new StreamConnection(Channels.newInputStream(channel), Channels.newOutputStream(channel), channel);
    }

    @Override
    public InputStream in() {
        return in;
    }

    @Override
    public OutputStream out() {
        return out;
    }

    /// Closes the connection when the time of the first read is over, which ends every read.
    @Override
    public void limitReads(int millis) {
        if (millis > 0 && alarm == null) {
            alarm = Thread.ofPlatform().daemon().start(() -> closeAfter(millis));
        }
    }

    private void closeAfter(int millis) {
        try {
            Thread.sleep(millis);
            end.close();
        } catch (InterruptedException | IOException _) {
            // closed in time, or closed already
        }
    }

    @Override
    public void close() throws IOException {
        if (alarm != null) {
            alarm.interrupt();
        }
        end.close();
    }
}
