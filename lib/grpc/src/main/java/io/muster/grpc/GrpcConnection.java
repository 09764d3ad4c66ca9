package io.muster.grpc;

import io.muster.common.admission.ConnectionShares;
import io.muster.common.net.RequestStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// A client's HTTP/2 connection as Jetty sees it. It passes input, and the end, on to a channel.
final class GrpcConnection extends AbstractConnection implements Connection.UpgradeTo, Callback {
    // Jetty has read this much of HTTP/2's preface as the head of a request.
    private static final byte[] READ_AS_HEAD = "PRI * HTTP/2.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    final LingeringClose lingering;
    final ConnectionShares shares;

    private final boolean strict;
    private final Acceptor acceptor;
    private final RequestStream.Server requests;
    private final AtomicInteger calls = new AtomicInteger();
    private byte[] first = READ_AS_HEAD;
    private volatile @Nullable EndPointChannel channel;
    private volatile boolean goingAway;

    /// Whoever passes connections to the server.
    interface Acceptor {
        /// Passes on a new connection.
        ///
        /// @param first what the client has sent already
        void accept(GrpcConnection connection, byte[] first);
    }

    GrpcConnection(
            EndPoint endPoint,
            Executor executor,
            boolean strict,
            Acceptor acceptor,
            RequestStream.Server requests,
            LingeringClose lingering) {
        super(endPoint, executor);
        this.lingering = lingering;
        // A strict port limits each client address by itself.
        this.shares = strict ? ConnectionShares.NONE : requests.shares();
        this.strict = strict;
        this.acceptor = acceptor;
        this.requests = requests;
    }

    @Override
    public void onUpgradeTo(ByteBuffer more) {
        byte[] both = new byte[first.length + more.remaining()];
        System.arraycopy(first, 0, both, 0, first.length);
        more.get(both, first.length, more.remaining());
        first = both;
    }

    @Override
    public void onOpen() {
        super.onOpen();
        acceptor.accept(this, first);
        first = READ_AS_HEAD;
    }

    @Override
    public void onClose(@Nullable Throwable cause) {
        super.onClose(cause);
        EndPointChannel open = channel;
        if (open != null) {
            open.closeNow();
        }
    }

    /// Who waits for events may be silent for as long as it takes.
    @Override
    public boolean onIdleExpired(TimeoutException timeout) {
        if (calls.get() > 0) {
            return false;
        }
        if (strict || channel == null || goingAway) {
            return true;
        }
        // Without GOAWAY, a client could not tell whether a write that it has just sent was executed.
        shutDown();
        return false;
    }

    /// Jetty calls this for connections that await input by its own callback, which this one does not.
    @Override
    public void onFillable() {
        succeeded();
    }

    @Override
    public void succeeded() {
        EndPointChannel open = channel;
        if (open != null) {
            open.read(getEndPoint()::close);
        }
    }

    @Override
    public void failed(Throwable cause) {
        getEndPoint().close();
    }

    @Override
    @SuppressWarnings("deprecation") // both of its parents have it, and only one wants it gone
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }

    void serveBy(EndPointChannel serving) {
        channel = serving;
        if (!getEndPoint().isOpen()) {
            serving.closeNow();
        }
    }

    void awaitInput() {
        getEndPoint().fillInterested(this);
    }

    /// Sends GOAWAY, and closes the connection when its calls have ended.
    void shutDown() {
        goingAway = true;
        EndPointChannel open = channel;
        if (open != null) {
            open.shutDown();
        }
    }

    RequestStream.Server requests() {
        return requests;
    }

    void callBegins() {
        calls.incrementAndGet();
    }

    void callEnds() {
        calls.decrementAndGet();
    }
}
