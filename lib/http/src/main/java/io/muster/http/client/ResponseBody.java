package io.muster.http.client;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.AsynchronousCloseException;
import java.time.Duration;
import org.eclipse.jetty.client.Request;
import org.jspecify.annotations.Nullable;

/// The body of a response as it arrives. Closing it ends the request.
final class ResponseBody extends FilterInputStream {
    private final Request request;
    private final @Nullable Duration limit;
    private volatile boolean ended;

    ResponseBody(Request request, InputStream content, @Nullable Duration limit) {
        super(content);
        this.request = request;
        this.limit = limit;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = super.read(bytes, offset, length);
            ended |= count < 0;
            return count;
        } catch (IOException e) {
            if (e instanceof InterruptedIOException && !(e instanceof SocketTimeoutException)) {
                throw e;
            }
            throw RequestFailure.because(e, true, limit);
        }
    }

    @Override
    public void close() throws IOException {
        if (!ended) {
            // otherwise a silent server would hold the connection
            var _ = request.abort(new AsynchronousCloseException());
        }
        super.close();
    }
}
