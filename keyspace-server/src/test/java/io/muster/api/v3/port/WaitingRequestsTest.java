package io.muster.api.v3.port;

import static io.muster.api.v3.port.ScriptedPort.TIMEOUT_SECONDS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.muster.api.v3.port.ScriptedPort.Call;
import io.muster.common.os.HeapShare;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.CampaignResponse;
import io.muster.grpc.v3.ElectionGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchGrpc;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.testing.Eventually;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Requests that together exceed `--max-body-bytes`, on each transport of the v3 API.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class WaitingRequestsTest {
    // Only one of these fits at a time.
    private static final int LARGE = 400_000;

    private static final String POST = "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\n";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ScriptedPort port;
    private ManagedChannel channel;

    enum Transport {
        GRPC,
        GZIP,
        JSON,
        CHUNKED,
        WEBSOCKET
    }

    @BeforeAll
    void start() throws Exception {
        port = new ScriptedPort(null, "--max-body-bytes=1000000");
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port.uri("").getPort())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void release() {
        port.awaitEmptyBudgets();
    }

    @AfterAll
    void stop() {
        channel.shutdownNow();
        http.shutdownNow();
        port.close();
    }

    @ParameterizedTest
    @EnumSource
    void largeRequestsWaitAndSmallOnesPass(Transport transport) throws Exception {
        List<Future<?>> puts = new ArrayList<>(List.of(put(transport, LARGE)));
        Call first = port.nextCall();
        Stream.generate(() -> put(transport, LARGE)).limit(4).forEach(puts::add);
        port.awaitWaiting(4);

        for (int size : new int[] {1, 8_000}) {
            puts.add(put(transport, size));
            respond(port.nextCall(), size);
        }
        respond(first, LARGE);
        serve(4, LARGE, puts);
    }

    @Test
    void blockedCampaignsDoNotHoldUpOtherRequests() throws Exception {
        byte[] value = new byte[LARGE];
        var _ = ElectionGrpc.newFutureStub(channel)
                .campaign(CampaignRequest.newBuilder()
                        .setValue(ByteString.copyFrom(value))
                        .build());
        Call grpc = port.nextCall();
        var _ = http.sendAsync(
                HttpRequest.newBuilder(port.uri("/v3/election/campaign"))
                        .POST(HttpRequest.BodyPublishers.ofString(
                                "{\"value\":\"" + Base64.getEncoder().encodeToString(value) + "\"}"))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
        Call json = port.nextCall();

        serve(1, LARGE, List.of(put(Transport.GRPC, LARGE)));
        assertTrue(port.used("grpc-call-bytes") > 2 * LARGE);
        List.of(grpc, json).forEach(call -> call.respond(CampaignResponse.getDefaultInstance()));
    }

    @Test
    void thousandsOfCallsWaitOnOneConnection() throws Exception {
        List<Future<?>> puts = new ArrayList<>();
        Stream.generate(() -> put(Transport.GRPC, 20_000)).limit(2_000).forEach(puts::add);
        port.awaitWaiting(2_000 - 49);
        assertTrue(port.used("waiting-input-bytes") < 2_000 * 1_000);
        serve(2_000, 20_000, puts);
    }

    @Test
    void cancelledAndExpiredCallsLeaveTheQueue() throws Exception {
        Future<?> held = put(Transport.GRPC, LARGE);
        Call first = port.nextCall();
        Future<?> cancelled = put(Transport.GRPC, LARGE);
        var _ = KVGrpc.newFutureStub(channel).withDeadlineAfter(1, SECONDS).put(request(LARGE));
        port.awaitWaiting(2);
        cancelled.cancel(true);
        port.awaitWaiting(0);
        respond(first, LARGE);
        held.get(TIMEOUT_SECONDS, SECONDS);
    }

    @Test
    void messagesOfAStreamWaitInOrder() throws Exception {
        Future<?> held = put(Transport.GRPC, LARGE);
        Call first = port.nextCall();
        ClientCall<WatchRequest, WatchResponse> watch =
                channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        watch.start(new ClientCall.Listener<>() {}, new Metadata());
        int[] sizes = {LARGE, 1, 5_000, LARGE, 1};
        for (int size : sizes) {
            watch.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(
                            WatchCreateRequest.newBuilder().setKey(request(size).getValue()))
                    .build());
        }
        watch.halfClose();
        port.awaitWaiting(1);
        respond(first, LARGE);
        held.get(TIMEOUT_SECONDS, SECONDS);

        ScriptedPort.Served served = port.nextStream();
        for (int size : sizes) {
            WatchRequest next = (WatchRequest) served.next().orElseThrow();
            assertEquals(size, next.getCreateRequest().getKey().size());
        }
        assertTrue(served.next().isEmpty());
        watch.cancel("done", null);
    }

    @Test
    void incompleteBodiesAndMessagesHoldNoHeap() throws Exception {
        String upgrade = """
                GET /v3/kv/put HTTP/1.1\r
                Host: localhost\r
                Upgrade: websocket\r
                Connection: Upgrade\r
                Sec-WebSocket-Key: a2V5\r
                Sec-WebSocket-Version: 13\r
                \r
                """;
        try (Socket _ = stall(POST + "Content-Length: 819200\r\n\r\n");
                Socket webSocket = connect()) {
            webSocket.getOutputStream().write(upgrade.getBytes(US_ASCII));
            assertEquals('H', webSocket.getInputStream().read());
            // A text frame of 819,200 bytes.
            webSocket.getOutputStream().write(HexFormat.of().parseHex("81ff00000000000c8000"));
            webSocket.getOutputStream().write(new byte[10_000]);
            port.awaitMetric("muster_limit_used{limit=\"arriving-request-bytes\"} 1.6384e+06");

            assertEquals(0, port.used("v3-body-bytes"));
            serve(1, LARGE, List.of(put(Transport.GRPC, LARGE)));
        }
    }

    @Test
    void inAFloodStalledClientsLoseTheirMemory() throws Exception {
        // A chunked body reserves the largest size.
        long fitting = HeapShare.ARRIVING_REQUESTS.bytes() / 8 * 7 / (4 << 20);
        List<Socket> stalled = new ArrayList<>();
        try {
            for (long i = 1; i <= fitting; i++) {
                stalled.add(stall(POST + "Transfer-Encoding: chunked\r\n\r\nfffff\r\n"));
            }
            Eventually.await("the flood", () -> port.used("arriving-request-bytes") == fitting * (4 << 20));
            serve(1, LARGE, List.of(put(Transport.CHUNKED, LARGE)));

            List<Socket> answered = new ArrayList<>();
            Eventually.await("a rejection", () -> {
                for (Socket socket : stalled) {
                    if (socket.getInputStream().available() > 0) {
                        return answered.add(socket);
                    }
                }
                return false;
            });
            String response = new String(answered.getFirst().getInputStream().readAllBytes(), US_ASCII);
            assertTrue(response.matches("(?s)HTTP/1.1 503.*arrived too slowly.*try again later.*"), response);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    private Socket connect() throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), port.uri("").getPort());
        socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
        return socket;
    }

    private Socket stall(String head) throws IOException {
        Socket socket = connect();
        socket.getOutputStream().write((head + " ".repeat(10_000)).getBytes(US_ASCII));
        return socket;
    }

    private void serve(int count, int size, List<Future<?>> puts) throws Exception {
        for (int i = 0; i < count; i++) {
            respond(port.nextCall(), size);
        }
        for (Future<?> put : puts) {
            put.get(TIMEOUT_SECONDS, SECONDS);
        }
    }

    private static void respond(Call call, int size) {
        assertEquals(size, ((PutRequest) call.request()).getValue().size());
        call.respond(PutResponse.getDefaultInstance());
    }

    private static PutRequest request(int size) {
        return PutRequest.newBuilder()
                .setValue(ByteString.copyFrom(new byte[size]))
                .build();
    }

    private static String json(int size) {
        return "{\"value\":\"" + Base64.getEncoder().encodeToString(new byte[size]) + "\"}";
    }

    /// Fails unless the put succeeds.
    private Future<?> put(Transport transport, int size) {
        return switch (transport) {
            case GRPC -> KVGrpc.newFutureStub(channel).put(request(size));
            case GZIP -> KVGrpc.newFutureStub(channel).withCompression("gzip").put(request(size));
            case JSON -> post(BodyPublishers.ofString(json(size)));
            case CHUNKED ->
                post(BodyPublishers.ofInputStream(
                        () -> new ByteArrayInputStream(json(size).getBytes(US_ASCII))));
            case WEBSOCKET -> send(json(size));
        };
    }

    private Future<?> post(HttpRequest.BodyPublisher body) {
        return http.sendAsync(
                        HttpRequest.newBuilder(port.uri("/v3/kv/put"))
                                .POST(body)
                                .build(),
                        BodyHandlers.ofString())
                .thenAccept(response -> assertEquals("{}", response.body()));
    }

    private Future<?> send(String message) {
        CompletableFuture<String> response = new CompletableFuture<>();
        URI uri = URI.create(port.uri("/v3/kv/put").toString().replace("http:", "ws:"));
        var _ = http.newWebSocketBuilder()
                .buildAsync(uri, new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
                        response.complete(text.toString());
                        return response;
                    }
                })
                .thenCompose(socket -> socket.sendText(message, true));
        return response.thenAccept(text -> assertEquals("{}", text));
    }
}
