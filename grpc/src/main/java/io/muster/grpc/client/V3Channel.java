package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A connection to one member, for any method of the v3 API. Unlike [EtcdClient] it repeats nothing, and reports
/// errors as they arrive. May be used from any thread.
public final class V3Channel implements AutoCloseable {
    private final EtcdRoute route;
    private final Duration timeout;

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
    public record Options(String token, boolean requireLeader, Duration timeout) {}

    /// Why there is no connection.
    ///
    /// @param accepted whether the member accepted a connection, but the TLS or HTTP/2 handshake failed
    public record Unreachable(String reason, boolean accepted) {}

    /// A streaming call. One thread may write while another reads.
    public static final class Call implements AutoCloseable {
        private final BlockingClientCall<Message, Message> call;
        private final Duration sendTimeout;
        private boolean timedOut;

        private Call(BlockingClientCall<Message, Message> call, Duration sendTimeout) {
            this.call = call;
            this.sendTimeout = sendTimeout;
        }

        /// Sends a request. If the call has ended, or the member takes nothing in time, [#next] reports why.
        public void send(Message request) throws InterruptedException {
            if (timedOut) {
                return;
            }
            try {
                call.write(request, sendTimeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                timedOut = true;
                call.cancel("the member takes no requests", e);
            } catch (io.grpc.StatusException e) {
                // Reported by the next read.
            }
        }

        /// Waits for the next reply; empty after the timeout.
        public Optional<Reply> next(Duration timeout) throws InterruptedException {
            try {
                Message response = call.read(timeout.toMillis(), TimeUnit.MILLISECONDS);
                return Optional.of(response == null ? new Reply.Status("OK", "") : new Reply.Response(response));
            } catch (io.grpc.StatusException e) {
                return Optional.of(status(e));
            } catch (TimeoutException e) {
                return Optional.empty();
            }
        }

        @Override
        public void close() {
            call.cancel("closed by the client", null);
        }
    }

    /// Connects to the first endpoint at the first call, without logging in.
    public V3Channel(EtcdAccess access) {
        this.route = new EtcdRoute(access.endpoints().getFirst(), access);
        this.timeout = access.limits().answer();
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

    /// Connects, unless there is a connection. After the timeout, the attempt continues in the background.
    ///
    /// @return empty once the connection is ready
    public Optional<Unreachable> connect(Duration timeout) throws InterruptedException {
        return route.connect(timeout);
    }

    /// Calls the unary method that takes this type of request. The future never completes exceptionally.
    public CompletableFuture<Reply> call(Message request) {
        return call(request, new Options("", false, timeout));
    }

    /// The same with other settings. For a streaming method, the reply is its first response.
    public CompletableFuture<Reply> call(Message request, Options options) {
        CallOptions deadline = CallOptions.DEFAULT.withDeadlineAfter(options.timeout());
        var reply = new CompletableFuture<Reply>();
        ClientCalls.asyncUnaryCall(
                channel(options).newCall(RequestMethods.of(request), deadline), request, new StreamObserver<>() {
                    @Override
                    public void onNext(Message response) {
                        reply.complete(new Reply.Response(response));
                    }

                    @Override
                    public void onError(Throwable fault) {
                        reply.complete(status(fault));
                    }

                    @Override
                    public void onCompleted() {
                        reply.complete(new Reply.Status("INTERNAL", "the call ended without a response"));
                    }
                });
        return reply;
    }

    /// Opens the Watch or LeaseKeepAlive stream, and sends its first request.
    public Call open(Message request) throws InterruptedException {
        return open(request, new Options("", false, timeout));
    }

    /// The same with other settings, and also for the Snapshot stream.
    public Call open(Message request, Options options) throws InterruptedException {
        var method = RequestMethods.of(request);
        // A blocking write waits for onReady, which gRPC only reports on calls that stream their requests.
        var streaming = method.toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        var stream = ClientCalls.blockingBidiStreamingCall(channel(options), streaming, CallOptions.DEFAULT);
        Call call = new Call(stream, options.timeout());
        call.send(request);
        if (method.getType().clientSendsOneMessage() && !call.timedOut) {
            stream.halfClose();
        }
        return call;
    }

    @Override
    public void close() {
        route.close();
    }

    private Channel channel(Options options) {
        return route.channel(options.token(), options.requireLeader());
    }

    private static Reply status(Throwable fault) {
        io.grpc.Status status = io.grpc.Status.fromThrowable(fault);
        return new Reply.Status(status.getCode().name(), Objects.requireNonNullElse(status.getDescription(), ""));
    }
}
