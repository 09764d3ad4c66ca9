package io.muster.api.v3.port;

import static io.muster.api.v3.port.ScriptedPort.TIMEOUT_SECONDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.response.NumberedKeys;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.ResponseOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Result;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Responses that are read while they are sent, on gRPC and the gateway.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class StreamedResponsesTest {
    private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
    private static final Outline<RangeResponse> LARGE = NumberedKeys.range(4, 300_000);
    private static final Outline<TxnResponse> NESTED =
            txn(LARGE, txn(NumberedKeys.range(0, 0), NumberedKeys.range(2, 1)), txn());

    private final AtomicInteger unreleased = new AtomicInteger();
    private ScriptedPort port;
    private ManagedChannel channel;

    @BeforeAll
    void start() throws Exception {
        port = new ScriptedPort(null);
    }

    @BeforeEach
    void connect() {
        channel = connect(port);
    }

    @AfterEach
    void everythingIsReleased() {
        channel.shutdownNow();
        port.awaitEmptyBudgets();
        Eventually.await("the release of all replies", () -> unreleased.get() == 0);
    }

    @AfterAll
    void stop() {
        port.close();
    }

    @Test
    void bothEncodingsEqualThoseOfTheWholeMessage() throws Exception {
        Future<TxnResponse> grpc = KVGrpc.newFutureStub(channel).txn(TxnRequest.getDefaultInstance());
        respond(port, NESTED);
        assertEquals(NESTED.whole(), get(grpc));

        try (HttpClient http = HttpClient.newHttpClient()) {
            Future<HttpResponse<String>> json = post(http, "/v3/kv/txn");
            respond(port, NESTED);
            assertEquals(print(NESTED.whole()), get(json).body());
        }
    }

    @Test
    void messagesOfAStreamKeepTheirOrder() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            Future<HttpResponse<String>> json = post(http, "/v3/watch");
            var responses = port.nextStream().responses();
            RangeResponse small = RangeResponse.newBuilder().setCount(1).build();
            responses.send(small);
            responses.send(reply(LARGE));
            responses.send(small);
            responses.complete();
            assertEquals(
                    List.of(small, LARGE.whole(), small).stream()
                            .map(sent -> "{\"result\":" + print(sent) + "}")
                            .toList(),
                    get(json).body().lines().toList());
        }
    }

    @Test
    void stalledCallsHoldNoSlicesAndArriveWholeLater() throws Exception {
        List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
        List<CompletableFuture<RangeResponse>> responses = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            responses.add(new CompletableFuture<>());
            calls.add(unread(channel, responses.getLast(), new CompletableFuture<>()));
            respond(port, LARGE);
        }

        Future<RangeResponse> healthy = KVGrpc.newFutureStub(channel).range(RANGE);
        respond(port, LARGE);
        assertEquals(LARGE.whole(), get(healthy));
        port.awaitMetric("muster_limit_used{limit=\"response-bytes\"} 0");

        calls.forEach(call -> call.request(1));
        for (CompletableFuture<RangeResponse> response : responses) {
            assertEquals(LARGE.whole(), get(response));
        }
    }

    @Test
    void clientThatNeverReadsLosesItsCallAndItsView() throws Exception {
        try (ScriptedPort impatient = new ScriptedPort(null, "--client-timeout=200")) {
            ManagedChannel other = connect(impatient);
            CompletableFuture<Status> end = new CompletableFuture<>();
            var call = unread(other, new CompletableFuture<>(), end);
            respond(impatient, LARGE);
            Eventually.await("the release", () -> unreleased.get() == 0);
            call.request(1);
            assertEquals(Status.Code.CANCELLED, get(end).getCode());
            other.shutdownNow();
        }
    }

    @Test
    void unreadablePartNeverLooksLikeSuccess() throws Exception {
        for (int unreadable : List.of(0, 2)) {
            Future<RangeResponse> grpc = KVGrpc.newFutureStub(channel).range(RANGE);
            respond(port, NumberedKeys.range(4, 300_000, unreadable));
            assertEquals(Status.Code.DATA_LOSS, status(grpc).getCode());
        }
        try (HttpClient http = HttpClient.newHttpClient()) {
            Future<HttpResponse<String>> atOnce = post(http, "/v3/kv/range");
            respond(port, NumberedKeys.range(4, 300_000, 0));
            assertEquals(500, get(atOnce).statusCode());

            Future<HttpResponse<String>> later = post(http, "/v3/kv/range");
            respond(port, NumberedKeys.range(4, 300_000, 2));
            assertInstanceOf(
                    IOException.class,
                    assertThrows(ExecutionException.class, () -> get(later)).getCause());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1\r\nConnection: close", "HTTP/1.0"})
    void responseOnAClosingConnectionStatesItsEnd(String protocol) throws Exception {
        try (Socket socket = request(port, protocol)) {
            respond(port, LARGE);
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(
                    response.endsWith("\r\n0\r\n\r\n")
                            || response.contains(
                                    "Content-Length: " + print(LARGE.whole()).length()),
                    response.substring(0, 200));
        }
    }

    @Test
    void readerMayPauseForSeveralClientTimeouts() throws Exception {
        try (ScriptedPort impatient = new ScriptedPort(null, "--client-timeout=300");
                Socket paused = request(impatient, "HTTP/1.0")) {
            Outline<RangeResponse> beyondBuffers = NumberedKeys.range(40, 300_000);
            respond(impatient, beyondBuffers);
            assertEquals('H', paused.getInputStream().read());
            // Each silent client is disconnected after at least one more timeout.
            for (int i = 0; i < 4; i++) {
                try (Socket silent = new Socket(
                        InetAddress.getLoopbackAddress(), impatient.uri("").getPort())) {
                    var _ = silent.getInputStream().readAllBytes();
                }
            }
            assertTrue(
                    new String(paused.getInputStream().readAllBytes(), UTF_8).endsWith(print(beyondBuffers.whole())));
        }
    }

    @Test
    void messageBeyondProtobufsLimitIsRefusedForGood() throws Exception {
        Future<RangeResponse> grpc = KVGrpc.newFutureStub(channel).range(RANGE);
        respond(
                port,
                Outline.listed(LARGE.head(), RangeResponse.KVS_FIELD_NUMBER, 1L << 31, new NumberedKeys(0, 1, 1, -1)));
        String refusal = String.valueOf(status(grpc));
        assertTrue(refusal.matches(".*RESOURCE_EXHAUSTED.*a retry cannot help.*RangeStream.*"), refusal);
    }

    @Test
    void replyAfterItsClientHasLeftIsReleased() throws Exception {
        Future<RangeResponse> cancelled = KVGrpc.newFutureStub(channel).range(RANGE);
        ScriptedPort.Call call = port.nextCall();
        cancelled.cancel(true);
        ScriptedPort.awaitEnd(call.client());
        call.result().complete(Result.of(reply(LARGE)));
        Eventually.await("the release", () -> unreleased.get() == 0);
    }

    private void respond(ScriptedPort to, Outline<?> outline) throws InterruptedException {
        to.nextCall().result().complete(Result.of(reply(outline)));
    }

    @SuppressWarnings("unchecked") // the transports do not check the type
    private V3Reply<Message> reply(Outline<?> outline) {
        unreleased.incrementAndGet();
        return new V3Reply<>((Outline<Message>) outline, unreleased::decrementAndGet);
    }

    private Future<HttpResponse<String>> post(HttpClient http, String path) {
        return http.sendAsync(
                HttpRequest.newBuilder(port.uri(path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString(UTF_8));
    }

    private static Socket request(ScriptedPort to, String protocol) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), to.uri("").getPort());
        socket.getOutputStream()
                .write(("POST /v3/kv/range " + protocol + "\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}")
                        .getBytes(UTF_8));
        return socket;
    }

    private static ClientCall<RangeRequest, RangeResponse> unread(
            ManagedChannel on, CompletableFuture<RangeResponse> response, CompletableFuture<Status> end) {
        ClientCall<RangeRequest, RangeResponse> call = on.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(RangeResponse message) {
                        response.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(RANGE);
        call.halfClose();
        return call;
    }

    private static Outline<TxnResponse> txn(Outline<?>... responses) {
        List<Outline<ResponseOp>> ops = new ArrayList<>();
        for (Outline<?> response : responses) {
            int field = response.head() instanceof TxnResponse
                    ? ResponseOp.RESPONSE_TXN_FIELD_NUMBER
                    : ResponseOp.RESPONSE_RANGE_FIELD_NUMBER;
            ops.add(new Outline.Nested<>(ResponseOp.getDefaultInstance(), field, List.of(response)));
        }
        return new Outline.Nested<>(
                TxnResponse.newBuilder().setSucceeded(true).build(), TxnResponse.RESPONSES_FIELD_NUMBER, ops);
    }

    private static ManagedChannel connect(ScriptedPort to) {
        return NettyChannelBuilder.forAddress("127.0.0.1", to.uri("").getPort())
                .usePlaintext()
                .flowControlWindow(512 << 10)
                .build();
    }

    private static String print(Message message) {
        try {
            return JsonFormat.printer()
                    .preservingProtoFieldNames()
                    .omittingInsignificantWhitespace()
                    .print(message);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Status status(Future<?> call) {
        return Status.fromThrowable(assertThrows(ExecutionException.class, () -> get(call)));
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(TIMEOUT_SECONDS, SECONDS);
    }
}
