package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.LockGrpc;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Responses that are too large for the sockets, and that their clients read only during a stop.
@Tag("integration")
class StopDuringTransferTest {
    private static final int KEYS = 16;
    private static final String VALUE = "v".repeat(1_000_000);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void largeResponsesOfBothApisOutlastWaitingCalls(boolean viaProxy, @TempDir Path root) throws Exception {
        try (Servers servers = new Servers(root);
                HttpClient http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            Place member = servers.place("m");
            Place entry = viaProxy ? servers.place("proxy") : member;
            RunningServer started = servers.start(member);
            RunningServer stopping =
                    viaProxy ? servers.startProxy(entry, "--proxy=on", SecureServers.initialCluster(member)) : started;
            ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                            "127.0.0.1", entry.client(), InsecureChannelCredentials.create())
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build();
            try {
                Eventually.await("a write", () -> servers.put(entry, "/ready", "1") < 300);
                for (int i = 0; i < KEYS; i++) {
                    assertEquals(201, servers.put(member, "/k" + i, VALUE));
                    var _ = KVGrpc.newBlockingStub(channel)
                            .put(PutRequest.newBuilder()
                                    .setKey(bytes("k" + i))
                                    .setValue(bytes(VALUE))
                                    .build());
                }
                CompletableFuture<?> waiter = endOfWaitingLock(channel);
                HeldRange grpc = new HeldRange(channel);
                InputStream gateway = open(
                        http,
                        request(entry, "/v3/kv/range")
                                .POST(BodyPublishers.ofString("{\"key\":\"aw==\",\"range_end\":\"bA==\"}")));
                InputStream v2 = open(http, request(entry, "/v2/keys/"));

                Thread stop = Thread.ofPlatform().start(stopping::close);
                waiter.get(1, TimeUnit.MINUTES);

                assertEquals(KEYS, grpc.read().getKvsCount());
                assertTrue(gateway.transferTo(OutputStream.nullOutputStream()) > (long) KEYS * VALUE.length());
                assertTrue(v2.transferTo(OutputStream.nullOutputStream()) > (long) KEYS * VALUE.length());
                stop.join();
            } finally {
                channel.shutdownNow();
                http.shutdownNow();
            }
        }
    }

    private static CompletableFuture<?> endOfWaitingLock(ManagedChannel channel) {
        var _ = LockGrpc.newBlockingStub(channel).lock(lock(channel));
        CompletableFuture<?> ended = new CompletableFuture<>();
        LockGrpc.newFutureStub(channel).lock(lock(channel)).addListener(() -> ended.complete(null), Runnable::run);
        Eventually.await(
                "the waiter's key",
                () -> KVGrpc.newBlockingStub(channel).range(range("m", "n")).getCount() == 2);
        return ended;
    }

    private static LockRequest lock(ManagedChannel channel) {
        long lease = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
        return LockRequest.newBuilder().setName(bytes("mutex")).setLease(lease).build();
    }

    private static HttpRequest.Builder request(Place place, String path) {
        return HttpRequest.newBuilder(URI.create(place.clientUrl() + path));
    }

    private static InputStream open(HttpClient http, HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), BodyHandlers.ofInputStream()).body();
    }

    private static RangeRequest range(String start, String end) {
        return RangeRequest.newBuilder()
                .setKey(bytes(start))
                .setRangeEnd(bytes(end))
                .build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /// A range whose response has begun, and that flow control holds back.
    private static final class HeldRange {
        private final ClientCall<RangeRequest, RangeResponse> call;
        private final CompletableFuture<RangeResponse> response = new CompletableFuture<>();

        HeldRange(ManagedChannel channel) throws Exception {
            CompletableFuture<Metadata> begun = new CompletableFuture<>();
            call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onHeaders(Metadata headers) {
                            begun.complete(headers);
                        }

                        @Override
                        public void onMessage(RangeResponse message) {
                            response.complete(message);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            response.completeExceptionally(status.asException());
                        }
                    },
                    new Metadata());
            call.sendMessage(range("k", "l"));
            call.halfClose();
            begun.get(1, TimeUnit.MINUTES);
        }

        RangeResponse read() throws Exception {
            call.request(2);
            return response.get(1, TimeUnit.MINUTES);
        }
    }
}
