package io.muster.api.v3.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.PortUsage;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.StoreWarmUp;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.disk.RocksDirectory;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the cost of loading v3 away from a member's first client: seconds of CPU time, which exceed usual timeouts on
/// a busy machine. It sends calls to a port of its own, in memory, so they reach neither the member nor its metrics.
final class V3WarmUp implements V3Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(V3WarmUp.class);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    // Classes are loaded once per process, which may have many members.
    private static final AtomicBoolean DONE = new AtomicBoolean();

    private static final int RESPONSE_BYTES = 16 << 10;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private final List<V3Method<?, ?>> methods;
    private final CountDownLatch ended = new CountDownLatch(3);

    private V3WarmUp(List<V3Method<?, ?>> methods) {
        this.methods = methods;
    }

    /// Starts the port's services. A failure is left for the first call to report.
    static void run(V3Port port) {
        try {
            List<V3Method<?, ?>> methods = List.copyOf(port.calls().methods());
            if (!DONE.getAndSet(true)) {
                StoreWarmUp.run();
                if (!callInMemory(methods)) {
                    LOG.warn("loading the v3 API takes more than {} s; first calls may be slow", LIMIT.toSeconds());
                }
                RocksDirectory.loadLibrary();
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("cannot load the v3 API in advance: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whether all calls have passed through gRPC and ended in time.
    static boolean callInMemory(List<V3Method<?, ?>> methods) throws InterruptedException {
        V3WarmUp server = new V3WarmUp(methods);
        MeterRegistry meters = new SimpleMeterRegistry();

        // A port takes a connection over after the first line of the preface.
        ByteArrayEndPoint wire =
                new ByteArrayEndPoint("SM\r\n\r\n".getBytes(StandardCharsets.US_ASCII), RESPONSE_BYTES);
        wire.addInput(frame(SETTINGS, 0, 0, new byte[0]));
        ByteString key = ByteString.copyFromUtf8("key");
        send(
                wire,
                1,
                "KV/Put",
                PutRequest.newBuilder().setKey(key).setValue(key).build());
        send(wire, 3, "KV/Range", RangeRequest.newBuilder().setKey(key).build());
        send(
                wire,
                5,
                "Watch/Watch",
                WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                        .build());
        try (V3Port port = new V3Port(
                        new V3Port.Source(V3Settings.DEFAULT, () -> server),
                        new PortUsage(ClientLimits.DEFAULT, meters),
                        meters);
                wire) {
            AbstractConnection connection = port.connect(wire, Runnable::run);
            wire.setConnection(connection);
            connection.onOpen();
            return server.ended.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return methods;
    }

    @Override
    public <Q extends Message, A extends Message> CompletableFuture<Result<V3Reply<A>>> call(
            V3Method.Unary<Q, A> method, Q request, V3Client client) {
        var _ = client.ended().thenRun(ended::countDown);
        return CompletableFuture.completedFuture(Result.of(V3Reply.of(method.response())));
    }

    @Override
    public <A> CompletableFuture<Result<A>> inspect(V3Client client, Function<Inspector, Result<A>> query) {
        throw new UnsupportedOperationException("this port has no console");
    }

    @Override
    public <Q extends Message, A extends Message> V3Requests<Q> open(
            V3Method.Streaming<Q, A> method, V3Responses<A> responses, V3Client client) {
        var _ = client.ended().thenRun(ended::countDown);
        return new V3Requests<>() {
            @Override
            public CompletionStage<Void> take(Q message) {
                responses.send(method.response());
                return CompletableFuture.allOf();
            }

            @Override
            public void halfClosed() {
                responses.complete();
            }
        };
    }

    private static void send(ByteArrayEndPoint wire, int stream, String method, Message request) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        header(headers, ":method", "POST");
        header(headers, ":scheme", "http");
        header(headers, ":path", "/etcdserverpb." + method);
        header(headers, ":authority", "localhost");
        header(headers, "content-type", "application/grpc");
        header(headers, "te", "trailers");
        header(headers, "grpc-timeout", LIMIT.toSeconds() + "S");
        wire.addInput(frame(HEADERS, END_HEADERS, stream, headers.toByteArray()));
        byte[] message = request.toByteArray();
        byte[] prefixed = ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
        wire.addInput(frame(DATA, END_STREAM, stream, prefixed));
    }

    // HPACK's literal without indexing, for texts below 127 bytes.
    private static void header(ByteArrayOutputStream block, String name, String value) {
        block.write(0);
        for (String text : List.of(name, value)) {
            block.write(text.length());
            block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static ByteBuffer frame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .flip();
    }
}
