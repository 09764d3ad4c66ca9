package io.muster.api.v3.port;

import static io.muster.api.v3.port.ScriptedPort.TIMEOUT_SECONDS;
import static io.muster.api.v3.port.ScriptedPort.awaitEnd;
import static io.muster.api.v3.port.ScriptedPort.poll;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.api.v3.port.ScriptedPort.Call;
import io.muster.api.v3.port.ScriptedPort.Served;
import io.muster.common.tls.TlsFiles;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchGrpc;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.http.server.ClientLimits;
import io.muster.http.server.PortUsage;
import io.muster.http.tls.ServerTls;
import io.muster.http.tls.TlsRules;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.V3Error;
import io.muster.testing.Eventually;
import java.lang.ref.WeakReference;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.eclipse.jetty.io.ByteArrayEndPoint;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// gRPC on the client port, between a real client and a scripted API.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class V3PortTest {
    private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
    private static final RangeResponse EMPTY = RangeResponse.getDefaultInstance();
    private static final WatchRequest WATCH = WatchRequest.getDefaultInstance();

    private final List<ManagedChannel> channels = new ArrayList<>();
    private ScriptedPort port;

    private record Watching(
            ClientCall<WatchRequest, WatchResponse> call,
            BlockingQueue<WatchResponse> received,
            CompletableFuture<Status> end) {}

    @BeforeAll
    void start() throws Exception {
        port = new ScriptedPort(null, "--max-request-bytes=1000", "--metrics=extensive");
    }

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        port.awaitEmptyBudgets();
    }

    @AfterAll
    void stop() {
        port.close();
    }

    @Test
    void connectionsCountAgainstTheHeapUntilTheyClose() throws Exception {
        ManagedChannel channel = channel(port);
        Future<RangeResponse> served = kv(channel).range(RANGE);
        port.nextCall().respond(EMPTY);
        assertEquals(EMPTY, served.get(TIMEOUT_SECONDS, SECONDS));
        port.awaitMetric("muster_limit_used{limit=\"grpc-connection-bytes\"} 8192");
        channel.shutdownNow();
        port.awaitMetric("muster_limit_used{limit=\"grpc-connection-bytes\"} 0");

        var meters = new SimpleMeterRegistry();
        var source = new V3Port.Source(V3Settings.DEFAULT, () -> port);
        try (V3Port full = new V3Port(source, new PortUsage(ClientLimits.DEFAULT, meters), meters)) {
            assertTrue(full.listener.connectionBytes.enter(full.listener.connectionBytes.most()));
            var endPoint = new ByteArrayEndPoint();
            full.connect(endPoint, Runnable::run).onOpen();
            assertFalse(endPoint.isOpen());
            assertEquals(1, full.listener.connectionBytes.refused());
        }
    }

    @Test
    void metadataReachesTheApiAndCallsAreCounted() throws Exception {
        ManagedChannel channel = channel(port);
        PutRequest request = PutRequest.newBuilder().setLease(7).build();
        Future<PutResponse> first = kv(channel, "token", "t.1", "hasleader", "true", "client-api-version", "3.5")
                .put(request);
        Call call = port.nextCall();
        assertEquals(request, call.request());
        assertEquals("t.1", call.client().token());
        assertTrue(call.client().requiresLeader());
        assertFalse(call.client().viaGateway());
        assertEquals("127.0.0.1", call.client().caller().sender().address());
        call.respond(PutResponse.getDefaultInstance());
        assertEquals(PutResponse.getDefaultInstance(), get(first));

        Future<PutResponse> second = kv(channel, "authorization", "t.2", "client-api-version", "anything")
                .withCompression("gzip")
                .put(request);
        call = port.nextCall();
        assertEquals("t.2", call.client().token());
        assertFalse(call.client().requiresLeader());
        call.result().complete(V3Error.CORRUPT.result());
        assertEquals("DATA_LOSS etcdserver: corrupt cluster", failure(second));

        String labels = "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"} ";
        port.awaitMetric("grpc_server_started_total{" + labels + "2");
        port.awaitMetric("grpc_server_handled_total{grpc_code=\"OK\"," + labels + "1");
        port.awaitMetric("grpc_server_handled_total{grpc_code=\"DataLoss\"," + labels + "1");
        port.awaitMetric("grpc_server_msg_received_total{" + labels + "2");
        port.awaitMetric("grpc_server_msg_sent_total{" + labels + "1");
        port.awaitMetric("grpc_server_handling_seconds_count{" + labels + "2");
        port.awaitMetric("etcd_server_client_requests_total{client_api_version=\"3.5\",type=\"unary\"} 1");
    }

    @Test
    void oversizedMessagesAndUnknownMethodsEndOnlyTheirCall() throws Exception {
        KVGrpc.KVFutureStub kv = kv(channel(port));
        int limit = 1000 + (512 << 10);

        assertEquals(
                "RESOURCE_EXHAUSTED grpc: received message larger than max (" + (limit + 1) + " vs. " + limit + ")",
                failure(kv.range(RANGE.toBuilder().setKey(bytes(limit - 3)).build())));
        assertEquals(
                "RESOURCE_EXHAUSTED grpc: received message after decompression larger than max " + limit,
                failure(kv.withCompression("gzip")
                        .range(RANGE.toBuilder().setKey(bytes(limit)).build())));
        assertTrue(failure(kv.compact(CompactionRequest.getDefaultInstance())).startsWith("UNIMPLEMENTED"));

        Future<RangeResponse> largest =
                kv.range(RANGE.toBuilder().setKey(bytes(limit - 4)).build());
        port.nextCall().respond(EMPTY);
        assertEquals(EMPTY, get(largest));
    }

    @Test
    void cancellationAndDisconnectEndACall() throws Exception {
        ManagedChannel channel = channel(port);
        Future<RangeResponse> cancelled = kv(channel).range(RANGE);
        Call first = port.nextCall();
        var _ = kv(channel).range(RANGE);
        Call second = port.nextCall();

        cancelled.cancel(true);
        awaitEnd(first.client());
        assertFalse(second.client().ended().toCompletableFuture().isDone());
        channel.shutdownNow();
        awaitEnd(second.client());
        first.respond(EMPTY);
        second.respond(EMPTY);
    }

    @Test
    void cancelledCallsCountUntilTheyAreServed() throws Exception {
        ManagedChannel channel = channel(port);
        Future<RangeResponse> cancelled =
                kv(channel, "token", "t".repeat(30_000)).range(RANGE);
        Call call = port.nextCall();
        cancelled.cancel(true);
        awaitEnd(call.client());
        assertTrue(port.used("grpc-call-bytes") > 30_000);
        call.respond(EMPTY);
        port.awaitEmptyBudgets();

        Watching watch = watch(channel);
        watch.call().sendMessage(WATCH);
        Served served = port.nextStream();
        Served.Received request = poll(served.received());
        watch.call().cancel("timeout", null);
        awaitEnd(served.client());
        assertTrue(port.used("grpc-call-bytes") > 0);
        request.taken().complete(null);
    }

    @Test
    void unreadResponseKeepsOnlyItsEncodedBytes() throws Exception {
        ClientCall<RangeRequest, RangeResponse> unread =
                channel(port).newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        unread.start(new ClientCall.Listener<>() {}, new Metadata());
        unread.sendMessage(RANGE);
        unread.halfClose();

        var response = new WeakReference<>(respondWith(range(8)));
        Eventually.await("collection of the response", () -> {
            System.gc();
            return response.refersTo(null);
        });
        assertTrue(port.used("response-bytes") > 0);
    }

    @Test
    void requestsCountWithTheirParsedSizeAndLoseUnknownFields() throws Exception {
        try (ScriptedPort small = new ScriptedPort(null, "--max-body-bytes=4000000")) {
            KVGrpc.KVFutureStub kv = kv(channel(small));
            TxnRequest.Builder nested =
                    TxnRequest.newBuilder().addAllCompare(Collections.nCopies(50_000, Compare.getDefaultInstance()));
            String refusal = failure(kv.txn(TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
                    .build()));
            assertTrue(refusal.matches("RESOURCE_EXHAUSTED .*--max-body-bytes.*a retry cannot help.*"), refusal);

            var _ = kv.range(RangeRequest.parseFrom(new byte[] {(byte) 0xf8, 1, 1}));
            Call call = small.nextCall();
            assertEquals(RANGE, call.request());
            call.respond(EMPTY);

            HttpURLConnection json =
                    (HttpURLConnection) small.uri("/v3/kv/txn").toURL().openConnection();
            json.setDoOutput(true);
            json.setReadTimeout(TIMEOUT_SECONDS * 1000);
            json.getOutputStream()
                    .write(("{\"compare\":[" + "{},".repeat(200_000) + "{}]}").getBytes(StandardCharsets.UTF_8));
            assertEquals(413, json.getResponseCode());
            json.disconnect();
            small.awaitEmptyBudgets();
        }
    }

    @Test
    void halfCloseWaitsForTheLastRequestAndErrorsForQueuedResponses() throws Exception {
        ManagedChannel channel = channel(port);
        // While a channel connects, another thread sends its calls, and a later call can overtake them.
        Future<RangeResponse> connected = kv(channel).range(RANGE);
        port.nextCall().respond(EMPTY);
        assertEquals(EMPTY, get(connected));
        Watching watch = watch(channel);
        watch.call().request(Integer.MAX_VALUE);
        watch.call().sendMessage(WATCH);
        watch.call().halfClose();
        Served served = port.nextStream();
        Eventually.await("the request", () -> !served.received().isEmpty());
        // A later call on the same connection shows that the half-close has arrived.
        var _ = kv(channel).range(RANGE);
        port.nextCall().respond(EMPTY);
        assertEquals(1, served.received().size());
        assertEquals(Optional.of(WATCH), served.next());
        assertEquals(Optional.empty(), served.next());

        for (int id = 0; id < 100; id++) {
            served.responses().send(event(id, 1));
        }
        served.responses().fail(V3Error.NO_LEADER);

        assertEquals("UNAVAILABLE etcdserver: no leader", text(get(watch.end())));
        assertEquals(100, watch.received().size());
        awaitEnd(served.client());
    }

    @Test
    void slowReaderGetsEveryMessageThroughFlowControl() throws Exception {
        Watching watch = watch(channel(port));
        Served served = port.nextStream();
        Semaphore ready = new Semaphore(0);
        served.responses().onReady(ready::release);

        // more than the client's window
        served.responses().send(event(0, 3 << 20));
        served.responses().send(event(1, 3 << 20));
        assertFalse(served.responses().isReady());
        watch.call().request(Integer.MAX_VALUE);
        for (int id = 2; id < 2_000; id++) {
            while (!served.responses().isReady()) {
                assertTrue(ready.tryAcquire(TIMEOUT_SECONDS, SECONDS));
            }
            served.responses().send(event(id, 1_000));
        }
        served.responses().complete();

        for (int id = 0; id < 2_000; id++) {
            assertEquals(id, poll(watch.received()).getWatchId());
        }
        assertTrue(get(watch.end()).isOk());
    }

    @Test
    void oneConnectionCarriesThousandsOfStreams() throws Exception {
        ManagedChannel channel = channel(port);
        for (int i = 0; i < 2_500; i++) {
            var _ = watch(channel);
        }
        for (int i = 0; i < 2_500; i++) {
            var _ = port.nextStream();
        }
        Future<RangeResponse> range = kv(channel).range(RANGE);
        port.nextCall().respond(EMPTY);
        assertEquals(EMPTY, get(range));
    }

    @Test
    void stopEndsStreamsAndBlockedCallsButLetsRangesFinish() throws Exception {
        Watching watch;
        Future<PutResponse> finishing;
        Future<PutResponse> blocked;
        Future<RangeResponse> slow;
        try (ScriptedPort stopping = new ScriptedPort(null)) {
            ManagedChannel channel = channel(stopping);
            watch = watch(channel);
            Served served = stopping.nextStream();
            finishing = kv(channel).put(PutRequest.getDefaultInstance());
            Call call = stopping.nextCall();
            var _ = served.client().ended().thenRun(() -> call.respond(PutResponse.getDefaultInstance()));
            slow = kv(channel).range(RANGE);
            Call range = stopping.nextCall();
            blocked = kv(channel).put(PutRequest.getDefaultInstance());
            var _ = stopping.nextCall().client().ended().thenRun(() -> range.respond(EMPTY));
        }

        assertEquals("UNAVAILABLE etcdserver: server stopped", text(get(watch.end())));
        assertEquals(PutResponse.getDefaultInstance(), get(finishing));
        assertEquals(EMPTY, get(slow));
        assertEquals("UNAVAILABLE etcdserver: server stopped", failure(blocked));
    }

    @Test
    void tlsRequiresACertificateAndReportsItsName(@TempDir Path root) throws Exception {
        TestAuthority authority = new TestAuthority("ca");
        Path ca = root.resolve("ca.crt");
        Path certificate = root.resolve("own.crt");
        Path key = root.resolve("own.key");
        authority.write(ca);
        authority.issue("alice", "EC").write(certificate, key, true);
        ServerTls tls = ServerTls.of(
                new TlsFiles(certificate, key, ca),
                new ServerTls.ClientAuthentication(true, true, false),
                TlsRules.NONE);
        TlsChannelCredentials.Builder client =
                TlsChannelCredentials.newBuilder().trustManager(ca.toFile());

        try (ScriptedPort secure = new ScriptedPort(tls)) {
            assertTrue(failure(kv(channel(secure, client.build())).range(RANGE)).startsWith("UNAVAILABLE"));

            ManagedChannel channel = channel(
                    secure,
                    client.keyManager(certificate.toFile(), key.toFile()).build());
            var _ = kv(channel).range(RANGE);
            Call direct = secure.nextCall();
            assertEquals("alice", direct.client().caller().certifiedUser());
            direct.respond(EMPTY);
            var _ = kv(channel, "x-forwarded-for", "192.0.2.1").range(RANGE);
            Call proxied = secure.nextCall();
            assertEquals("", proxied.client().caller().certifiedUser());
            proxied.respond(EMPTY);
        }
    }

    private RangeResponse respondWith(RangeResponse response) throws InterruptedException {
        port.nextCall().respond(response);
        return response;
    }

    private ManagedChannel channel(ScriptedPort to) {
        return channel(to, InsecureChannelCredentials.create());
    }

    private ManagedChannel channel(ScriptedPort to, ChannelCredentials credentials) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", to.uri("").getPort(), credentials)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .flowControlWindow(1 << 20)
                .build());
        return channels.getLast();
    }

    private static KVGrpc.KVFutureStub kv(ManagedChannel channel, String... namesAndValues) {
        Metadata metadata = new Metadata();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            metadata.put(Metadata.Key.of(namesAndValues[i], Metadata.ASCII_STRING_MARSHALLER), namesAndValues[i + 1]);
        }
        return KVGrpc.newFutureStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static Watching watch(ManagedChannel channel) {
        Watching watch = new Watching(
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT),
                new LinkedBlockingQueue<>(),
                new CompletableFuture<>());
        watch.call()
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onMessage(WatchResponse message) {
                                watch.received().add(message);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                watch.end().complete(status);
                            }
                        },
                        new Metadata());
        return watch;
    }

    private static WatchResponse event(int id, int size) {
        return WatchResponse.newBuilder()
                .setWatchId(id)
                .setCancelReason("x".repeat(size))
                .build();
    }

    private static RangeResponse range(int mebibytes) {
        KeyValue entry = KeyValue.newBuilder().setValue(bytes(1 << 20)).build();
        return RangeResponse.newBuilder()
                .addAllKvs(Collections.nCopies(mebibytes, entry))
                .build();
    }

    private static ByteString bytes(int size) {
        return ByteString.copyFrom(new byte[size]);
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(TIMEOUT_SECONDS, SECONDS);
    }

    private static String failure(Future<?> call) {
        return text(Status.fromThrowable(assertThrows(ExecutionException.class, () -> get(call))));
    }

    private static String text(Status status) {
        return status.getCode() + " " + status.getDescription();
    }
}
