package io.muster.grpc.client;

import com.google.protobuf.Message;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.ClusterGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.WatchGrpc;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A connection to one member, for any method of the v3 API. Unlike [EtcdClient] it repeats nothing, and reports
/// errors as they arrive. May be used from any thread.
public final class V3Channel implements AutoCloseable {
    private static final Map<Class<?>, io.grpc.MethodDescriptor<?, ?>> METHODS = methodsByRequest();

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

    /// Calls the unary method that takes this type of request. The future never completes exceptionally.
    public CompletableFuture<Reply> call(Message request) {
        var reply = new CompletableFuture<Reply>();
        ClientCalls.asyncUnaryCall(
                route.channel("").newCall(method(request), route.options()), request, new StreamObserver<>() {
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
        Call call = new Call(
                ClientCalls.blockingBidiStreamingCall(route.channel(""), method(request), io.grpc.CallOptions.DEFAULT),
                timeout);
        call.send(request);
        return call;
    }

    @Override
    public void close() {
        route.close();
    }

    private static Reply status(Throwable fault) {
        io.grpc.Status status = io.grpc.Status.fromThrowable(fault);
        return new Reply.Status(status.getCode().name(), Objects.requireNonNullElse(status.getDescription(), ""));
    }

    @SuppressWarnings("unchecked") // all generated methods take and return messages
    private static io.grpc.MethodDescriptor<Message, Message> method(Message request) {
        return (io.grpc.MethodDescriptor<Message, Message>)
                Objects.requireNonNull(METHODS.get(request.getClass()), "no method takes this request");
    }

    private static Map<Class<?>, io.grpc.MethodDescriptor<?, ?>> methodsByRequest() {
        Map<Class<?>, io.grpc.MethodDescriptor<?, ?>> methods = new HashMap<>();
        for (io.grpc.ServiceDescriptor service : List.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor())) {
            for (io.grpc.MethodDescriptor<?, ?> method : service.getMethods()) {
                var requests = (io.grpc.MethodDescriptor.ReflectableMarshaller<?>) method.getRequestMarshaller();
                methods.put(requests.getMessageClass(), method);
            }
        }
        return methods;
    }
}
