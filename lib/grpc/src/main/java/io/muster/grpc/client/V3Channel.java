package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.muster.common.net.Deadline;
import io.muster.grpc.V2Report;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A connection to one member, for any method of the v3 API. Unlike [EtcdClient] it repeats nothing, and reports
/// errors as they arrive. May be used from any thread.
public final class V3Channel implements AutoCloseable {
    // The largest number in a grpc-timeout header.
    private static final long MAX_TIMEOUT = 99_999_999;

    private static final Unreachable CLOSED = new Unreachable("the channel is closed", false);

    private final EtcdAccess access;
    private final URI endpoint;

    // Guarded by this. The last one takes new calls; earlier ones finish theirs after a GOAWAY.
    private final List<CallMultiplexer> connections = new ArrayList<>();
    private boolean closed;

    /// The result of a call.
    public sealed interface Reply {
        record Response(Message message) implements Reply {}

        /// The end of a call without a further response.
        ///
        /// @param code gRPC's name, such as `UNAVAILABLE`; `OK` at the regular end of a stream
        record Status(String code, String text) implements Reply {}
    }

    /// The settings of one call.
    ///
    /// @param token empty for none
    /// @param requireLeader whether a member without a leader refuses the call at once
    /// @param timeout for a unary call, or for sending on a stream
    /// @param v2Report whether to ask for a [V2Report]
    public record Options(String token, boolean requireLeader, Duration timeout, boolean v2Report) {
        public Options(String token, boolean requireLeader, Duration timeout) {
            this(token, requireLeader, timeout, false);
        }
    }

    /// Why there is no connection.
    ///
    /// @param accepted whether the member accepted a connection, but the TLS or HTTP/2 handshake failed
    /// @param failure what ended an accepted connection, if known
    public record Unreachable(
            String reason, boolean accepted, @Nullable Exception failure) {
        public Unreachable(String reason, boolean accepted) {
            this(reason, accepted, null);
        }
    }

    /// A streaming call. One thread may write while another reads.
    public interface Call extends AutoCloseable {
        /// Sends a request. If the call has ended, or the member takes nothing in time, [#next] reports why.
        void send(Message request) throws InterruptedException;

        /// Waits for the next reply; empty after the timeout.
        Optional<Reply> next(Duration timeout) throws InterruptedException;

        @Override
        void close();
    }

    /// Connects to the first endpoint at the first call, without logging in.
    public V3Channel(EtcdAccess access) {
        this(access, access.endpoints().getFirst());
    }

    V3Channel(EtcdAccess access, URI endpoint) {
        this.access = access;
        this.endpoint = endpoint;
    }

    /// A channel without TLS.
    ///
    /// @param timeout for connecting, for unary calls, and for sending on a stream
    public static V3Channel plain(String url, Duration timeout) {
        Duration keepalive = Duration.ofMinutes(1);
        return new V3Channel(new EtcdAccess(
                List.of(URI.create(url)),
                () -> {
                    throw new IllegalArgumentException(url + " needs TLS settings");
                },
                null,
                new EtcdAccess.Limits(timeout, timeout, keepalive, keepalive)));
    }

    /// Calls the unary method that takes this type of request, on another thread.
    public CompletableFuture<Reply> call(Message request) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call(request, defaults());
                    } catch (InterruptedException e) {
                        return new Reply.Status("CANCELLED", "interrupted");
                    }
                },
                Thread::startVirtualThread);
    }

    /// Calls that method and waits. For a streaming method, the reply is its first response.
    public Reply call(Message request, Options options) throws InterruptedException {
        Deadline end = Deadline.in(options.timeout());
        try (OutgoingCall call = begin(request, options, true, end)) {
            Reply reply = call.next(end).orElse(CallStatus.TIMEOUT);
            if (reply instanceof Reply.Status status) {
                return switch (status.code()) {
                    case "OK" -> new Reply.Status("INTERNAL", "the call ended without a response");
                    // Members reset a call at its deadline.
                    case "CANCELLED" -> end.hasPassed() ? CallStatus.TIMEOUT : status;
                    default -> status;
                };
            }
            if (!RequestMethod.of(request).streamsRequests()) {
                // Closing before the status arrives would reset the stream, and servers limit the rate of resets.
                var _ = call.next(end);
            }
            return reply;
        }
    }

    /// Opens the Watch or LeaseKeepAlive stream, and sends its first request.
    public Call open(Message request) throws InterruptedException {
        return open(request, defaults());
    }

    /// The same with other settings, and also for Snapshot and RangeStream.
    public Call open(Message request, Options options) throws InterruptedException {
        return begin(request, options, false, Deadline.in(options.timeout()));
    }

    @Override
    public synchronized void close() {
        closed = true;
        for (CallMultiplexer connection : connections) {
            connection.lost(CLOSED);
        }
    }

    private Options defaults() {
        return new Options("", false, access.limits().answer());
    }

    private OutgoingCall begin(Message request, Options options, boolean unary, Deadline end)
            throws InterruptedException {
        RequestMethod method = unary ? RequestMethod.of(request) : RequestMethod.ofStream(request);
        CallMultiplexer connection = connection();
        OutgoingCall call = new OutgoingCall(connection, method.response(), options.timeout());
        connection.begin(call, headers(method, options, unary), end);
        call.send(request, unary || !method.streamsRequests(), end);
        return call;
    }

    private ByteBuffer headers(RequestMethod method, Options options, boolean unary) {
        List<String> fields = new ArrayList<>();
        Collections.addAll(fields, ":method", "POST", ":scheme", endpoint.getScheme(), ":path", method.path());
        String authority = endpoint.getRawAuthority();
        Collections.addAll(fields, ":authority", authority.substring(authority.indexOf('@') + 1));
        Collections.addAll(fields, "content-type", "application/grpc", "te", "trailers");
        if (unary) {
            long millis = options.timeout().toMillis() + 1;
            String timeout = millis <= MAX_TIMEOUT ? millis + "m" : Math.min(millis / 1000 + 1, MAX_TIMEOUT) + "S";
            Collections.addAll(fields, "grpc-timeout", timeout);
        }
        if (!options.token().isEmpty()) {
            Collections.addAll(fields, "token", options.token());
        }
        if (options.requireLeader()) {
            Collections.addAll(fields, "hasleader", "true");
        }
        if (options.v2Report()) {
            Collections.addAll(fields, V2Report.METADATA, "true");
        }
        return HeaderCodec.encode(fields);
    }

    /// The current connection. Without one, this begins to connect.
    synchronized CallMultiplexer connection() {
        if (connections.isEmpty() || !(closed || connections.getLast().takesCalls())) {
            CallMultiplexer next = new CallMultiplexer(access.limits());
            if (closed) {
                next.lost(CLOSED);
            } else {
                next.connect(
                        endpoint,
                        "https".equals(endpoint.getScheme()) ? access.tls().get() : null);
            }
            connections.removeIf(CallMultiplexer::isClosed);
            connections.add(next);
        }
        return connections.getLast();
    }
}
