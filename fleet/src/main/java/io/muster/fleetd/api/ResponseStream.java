package io.muster.fleetd.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Response;

/// Sends a small body in one piece with a `Content-Length`, and a large one in chunks.
final class ResponseStream extends OutputStream {
    private static final int CHUNK = 64 << 10;

    private final Response response;
    private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

    ResponseStream(Response response) {
        this.response = response;
    }

    @Override
    public void write(int octet) {
        buffer.write(octet);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (buffer.size() >= CHUNK) {
            send(false);
        }
        buffer.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        send(true);
    }

    private void send(boolean last) throws IOException {
        Content.Sink.write(response, last, ByteBuffer.wrap(buffer.toByteArray()));
        buffer.reset();
    }
}
