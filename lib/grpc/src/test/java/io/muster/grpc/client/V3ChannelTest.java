package io.muster.grpc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.muster.common.net.Deadline;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.ClusterGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.SnapshotRequest;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.grpc.v3.WatchGrpc;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The client against grpc-java's server.
class V3ChannelTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int BLOB_BYTES = 1 << 20;
    private static final int BLOBS = 24;

    private final CompletableFuture<StreamObserver<RangeResponse>> held = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hasDeadline = new CompletableFuture<>();
    private final AtomicInteger blobsSent = new AtomicInteger();
    private final Server server = NettyServerBuilder.forAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxConcurrentCallsPerConnection(2)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .flowControlWindow(40_000)
            .addService(new Keys())
            .addService(new Snapshots())
            .build();
    private final V3Channel channel;

    V3ChannelTest() throws IOException {
        channel = V3Channel.plain("http://127.0.0.1:" + server.start().getPort(), TIMEOUT);
    }

    @AfterEach
    void stop() {
        channel.close();
        server.shutdownNow();
    }

    @Test
    void everyRequestHasTheMethodOfItsProtoFile() {
        for (ServiceDescriptor service : List.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor())) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                assertEquals(
                        new RequestMethod(
                                "/" + method.getFullMethodName(),
                                prototype(method.getResponseMarshaller()),
                                !method.getType().clientSendsOneMessage()),
                        method.getType().serverSendsOneMessage()
                                ? RequestMethod.of(prototype(method.getRequestMarshaller()))
                                : RequestMethod.ofStream(prototype(method.getRequestMarshaller())));
            }
        }
    }

    @Test
    void messagesMayExceedTheWindows() {
        byte[] key = new byte[CallMultiplexer.WINDOW + 12_345];
        new Random(1).nextBytes(key);
        RangeRequest request =
                RangeRequest.newBuilder().setKey(ByteString.copyFrom(key)).build();

        assertTrue(
                new Reply.Response(echo(request)).equals(channel.call(request).join()));
    }

    @Test
    void callsBeyondTheMembersLimitWait() {
        var replies = IntStream.range(0, 50)
                .mapToObj(i -> channel.call(range("key " + i)))
                .toList();

        for (int i = 0; i < replies.size(); i++) {
            assertEquals(
                    new Reply.Response(echo(range("key " + i))), replies.get(i).join());
        }
    }

    @Test
    void errorKeepsItsCodeAndText() {
        for (String text : List.of("fail: 5 % + größe\n", "fail: 5 % + größe\n", "fail".repeat(10_000))) {
            assertEquals(
                    new Reply.Status("OUT_OF_RANGE", text),
                    channel.call(range(text)).join());
        }
    }

    @Test
    void timeoutEndsOnlyItsCall() throws InterruptedException {
        assertEquals(Optional.empty(), channel.connection().awaitReady(Deadline.in(TIMEOUT)));
        for (int i = 0; i < 3; i++) {
            Reply reply = channel.call(range("hold"), new V3Channel.Options("", false, Duration.ofMillis(20)));
            assertEquals("DEADLINE_EXCEEDED", ((Reply.Status) reply).code());
        }

        assertEquals(
                new Reply.Response(echo(range("a"))), channel.call(range("a")).join());
        assertTrue(hasDeadline.join());
    }

    @Test
    void unreadStreamHoldsBackItsSenderButNoOtherCall() throws InterruptedException {
        try (V3Channel.Call snapshot = channel.open(SnapshotRequest.getDefaultInstance())) {
            Eventually.await("a full window", () -> blobsSent.get() >= CallMultiplexer.WINDOW / BLOB_BYTES);
            for (int i = 0; i < 20; i++) {
                assertEquals(
                        new Reply.Response(echo(range("a"))),
                        channel.call(range("a")).join());
            }
            assertTrue(blobsSent.get() <= 2 * CallMultiplexer.WINDOW / BLOB_BYTES, blobsSent + " were sent");

            for (int i = 0; i < BLOBS; i++) {
                var response = (Reply.Response) snapshot.next(TIMEOUT).orElseThrow();
                assertEquals(i, ((SnapshotResponse) response.message()).getRemainingBytes());
            }
            assertEquals(Optional.of(new Reply.Status("OK", "")), snapshot.next(TIMEOUT));
        }
    }

    @Test
    void callInProgressOutlivesAGracefulShutdown() {
        CompletableFuture<Reply> reply = channel.call(range("hold"));
        StreamObserver<RangeResponse> responses = held.join();
        server.shutdown();
        var refused = Optional.of(new Unreachable("connection refused", false));
        Eventually.await(
                "a new connection",
                () -> channel.connection().awaitReady(Deadline.in(TIMEOUT)).equals(refused));
        assertFalse(reply.isDone());

        responses.onNext(echo(range("late")));
        responses.onCompleted();

        assertEquals(new Reply.Response(echo(range("late"))), reply.join());
    }

    @Test
    void closingEndsCallsAndPreventsNewOnes() {
        CompletableFuture<Reply> reply = channel.call(range("hold"));
        var _ = held.join();

        channel.close();

        var closed = new Reply.Status("UNAVAILABLE", "the channel is closed");
        assertEquals(closed, reply.join());
        assertEquals(closed, channel.call(range("a")).join());
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message) Objects.requireNonNull(((PrototypeMarshaller<?>) marshaller).getMessagePrototype());
    }

    private static RangeRequest range(String key) {
        return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    }

    private static RangeResponse echo(RangeRequest request) {
        return RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder().setKey(request.getKey()))
                .build();
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            hasDeadline.complete(Context.current().getDeadline() != null);
            if (request.equals(V3ChannelTest.range("hold"))) {
                held.complete(responses);
            } else if (request.getKey().startsWith(ByteString.copyFromUtf8("fail"))) {
                String text = request.getKey().toStringUtf8();
                responses.onError(Status.OUT_OF_RANGE.withDescription(text).asException());
            } else {
                responses.onNext(echo(request));
                responses.onCompleted();
            }
        }
    }

    private final class Snapshots extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> responses) {
            var stream = (ServerCallStreamObserver<SnapshotResponse>) responses;
            var response = SnapshotResponse.newBuilder().setBlob(ByteString.copyFrom(new byte[BLOB_BYTES]));
            stream.setOnReadyHandler(() -> {
                while (stream.isReady() && blobsSent.get() < BLOBS) {
                    stream.onNext(response.setRemainingBytes(blobsSent.get()).build());
                    if (blobsSent.incrementAndGet() == BLOBS) {
                        stream.onCompleted();
                    }
                }
            });
        }
    }
}
