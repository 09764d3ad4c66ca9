package io.muster.grpc;

import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the streams of one connection into calls, within the budgets, their deadlines and the client timeout. For the
/// connection's thread.
final class StreamGuard extends Http2FrameListenerDecorator {
    private static final Logger LOG = LoggerFactory.getLogger(StreamGuard.class);

    // The objects of a call, and the free bytes for input and output.
    static final int CALL_BYTES = (3 << 10) + 2 * Allowance.FREE_BYTES;
    // Time for a client to close its side of a call that the server has ended.
    private static final int LINGER_SECONDS = 1;
    // Later deadlines get no timer, whose arithmetic would overflow.
    private static final long TIMEOUT_NANOS_MAX = CallHeaders.NO_TIMEOUT / 2;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final GrpcConnection connection;
    private final GrpcPort.Limits limits;
    private final LazyCalls calls;
    private final IntObjectMap<StreamUsage> streams = new IntObjectHashMap<>();
    private final StreamWriter writer;
    private final ReceiveWindows windows;

    private StreamGuard(
            ChannelHandlerContext context,
            GrpcConnection connection,
            StreamWriter writer,
            GrpcPort.Limits limits,
            LazyCalls calls) {
        super(((Http2ConnectionHandler) context.handler()).decoder().frameListener());
        this.http2 = (Http2ConnectionHandler) context.handler();
        this.context = context;
        this.connection = connection;
        this.limits = limits;
        this.calls = calls;
        this.writer = writer;
        this.windows = new ReceiveWindows(http2, context);
    }

    /// @param context of the HTTP/2 handler, which has read nothing yet
    static StreamGuard install(
            ChannelHandlerContext context,
            GrpcConnection connection,
            StreamWriter writer,
            GrpcPort.Limits limits,
            LazyCalls calls) {
        StreamGuard guard = new StreamGuard(context, connection, writer, limits, calls);
        guard.http2.decoder().frameListener(guard);
        guard.http2.connection().addListener(guard.new Endings());
        if (limits.requests().waits()) {
            guard.windows.openConnection();
        }
        return guard;
    }

    StreamWriter writer() {
        return writer;
    }

    ReceiveWindows windows() {
        return windows;
    }

    /// Whether a stream is an open call.
    boolean has(int id) {
        return streams.containsKey(id);
    }

    // Netty's decoder turns the other overload into this one.
    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last)
            throws Http2Exception {
        if (!streams.containsKey(id)) {
            try {
                start(id, headers);
            } catch (RuntimeException e) {
                throw failed(id, e);
            }
        }
        if (last) {
            var _ = onDataRead(ctx, id, Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        StreamUsage usage = streams.get(id);
        if (usage == null) {
            throw Http2Exception.streamError(id, Http2Error.REFUSED_STREAM, "the call was rejected");
        }
        try {
            usage.receive(data, last);
        } catch (RuntimeException e) {
            throw failed(id, e);
        }
        return padding;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext ctx, int id, int increment) throws Http2Exception {
        StreamUsage usage = streams.get(id);
        if (usage != null) {
            usage.granted(increment);
        }
        super.onWindowUpdateRead(ctx, id, increment);
    }

    /// Rejects the calls that are held back, and gives the arriving ones more time. A proxy with small buffers sends
    /// nothing on a connection while one of its streams is held back.
    ///
    /// @return whether there were any
    boolean rejectHeldBack() {
        List<MessageIntake> all =
                streams.values().stream().map(StreamUsage::intake).toList();
        if (all.stream().noneMatch(MessageIntake::isHeldBack)) {
            return false;
        }
        all.forEach(MessageIntake::unblockConnection);
        return true;
    }

    /// Resets the streams of slow clients. Call once per client timeout.
    void resetSlowStreams() {
        for (StreamUsage usage : List.copyOf(streams.values())) {
            if (has(usage.response().stream().id()) && usage.isTooSlow()) {
                limits.onTimeout().run();
                // etcd's clients resume a watch after INTERNAL_ERROR, but not after CANCEL.
                boolean cancels = limits.policy().strict() || usage.isUnary();
                reset(usage.response(), cancels ? Http2Error.CANCEL : Http2Error.INTERNAL_ERROR);
            }
        }
    }

    // etcd's clients resume a watch, and repeat a discovery request, only after UNAVAILABLE.
    Refusal overBudget(boolean unary, Budget budget) {
        return new Refusal(
                unary && !limits.policy().strict() ? Code.RESOURCE_EXHAUSTED : Code.UNAVAILABLE, budget.refusal());
    }

    private void start(int id, Http2Headers headers) throws Http2Exception {
        Http2Headers error = CallHeaders.protocolError(headers);
        if (error != null) {
            throw rejected(id, error);
        }
        long timeout = CallHeaders.timeoutNanos(headers);
        if (timeout == 0) {
            throw rejected(id, new Refusal(Code.DEADLINE_EXCEEDED, "context deadline exceeded"));
        }
        Calls known = calls(id);
        Calls.Target target = known.find(headers.path());
        if (!enter(target.mayWait())) {
            throw rejected(id, overBudget(target.unary(), limits.callBytes()));
        }
        StreamUsage usage = new StreamUsage(http2.connection(), id, target.unary(), limits, this);
        streams.put(id, usage);
        if (!usage.admit(headers)) {
            throw rejected(id, overBudget(target.unary(), limits.bodyBytes()));
        }
        if (timeout < TIMEOUT_NANOS_MAX) {
            CallResponse response = usage.response();
            Runnable expire = () -> reset(response, Http2Error.CANCEL);
            response.deadline(context.executor().schedule(expire, timeout, TimeUnit.NANOSECONDS));
        }
        known.start(target, headers, usage, connection);
    }

    // The call ends at once, although the frame may wait for the socket.
    private void reset(CallResponse response, Http2Error error) {
        response.end();
        writer.reset(response.stream(), error);
        context.channel().flush();
    }

    // Streams and locks may stay for ever, so they must leave room for short calls.
    private boolean enter(boolean mayWait) {
        Budget budget = limits.callBytes();
        return budget.enter(CALL_BYTES, mayWait && !limits.policy().strict() ? GrpcPort.spareForShortCalls(budget) : 0);
    }

    private Calls calls(int id) throws Http2Exception {
        try {
            return calls.get();
        } catch (RuntimeException | LinkageError e) {
            LOG.error("gRPC cannot be served: {}", e.toString());
            throw rejected(id, new Refusal(Code.UNAVAILABLE, "gRPC cannot be served; see the server's log"));
        }
    }

    private Http2Exception rejected(int id, Refusal refusal) {
        return rejected(id, CallHeaders.trailers(refusal, false));
    }

    /// Responds to a call that has not started. The exception resets the stream, without an error: with one, gRPC's C
    /// library would report the reset instead of the status.
    private Http2Exception rejected(int id, Http2Headers response) {
        var _ = writer.writeHeaders(http2.connection().stream(id), response, true);
        return Http2Exception.streamError(id, Http2Error.NO_ERROR, "the call was rejected");
    }

    // Netty would close the connection, with all other calls.
    private static Http2Exception failed(int id, RuntimeException fault) {
        LOG.error("a gRPC call has failed", fault);
        return Http2Exception.streamError(id, Http2Error.INTERNAL_ERROR, "the call has failed");
    }

    private final class Endings extends Http2ConnectionAdapter {
        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                int id = stream.id();
                var _ = context.executor().schedule(() -> closeIfOpen(id), LINGER_SECONDS, TimeUnit.SECONDS);
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            StreamUsage usage = streams.remove(stream.id());
            if (usage != null) {
                limits.callBytes().leave(CALL_BYTES);
                usage.close();
            }
        }

        private void closeIfOpen(int id) {
            Http2Stream stream = http2.connection().stream(id);
            if (stream != null) {
                writer.reset(stream, Http2Error.NO_ERROR);
                context.channel().flush();
            }
        }
    }
}
