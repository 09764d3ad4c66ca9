package io.muster.api.v3.port;

import static io.muster.api.v3.port.ScriptedPort.TIMEOUT_SECONDS;
import static io.muster.api.v3.port.ScriptedPort.poll;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.port.ScriptedPort.Call;
import io.muster.api.v3.port.ScriptedPort.Served;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.api.Outline;
import io.muster.mvcc.api.Part;
import io.muster.mvcc.api.Parts;
import io.muster.mvcc.api.Result;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class WebSocketGatewayTest {
    private static final String HANDSHAKE = """
            GET /v3/watch HTTP/1.1
            Host: localhost
            Upgrade: websocket
            Connection: upgrade
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==
            Sec-WebSocket-Version: 13

            """;

    private final HttpClient http = HttpClient.newHttpClient();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private ScriptedPort port;

    @BeforeEach
    void start() throws Exception {
        port = new ScriptedPort(null, "--max-request-bytes=1000");
    }

    @AfterEach
    void stop() {
        http.shutdownNow();
        port.close();
    }

    @Test
    void requestsOfAStreamMayFollowItsResponses() throws Exception {
        WebSocket socket = open(http.newWebSocketBuilder().subprotocols("Bearer", "secret"), "/v3/watch");
        Served served = port.nextStream();
        assertEquals("Bearer", socket.getSubprotocol());
        assertEquals("secret", served.client().token());

        socket.sendText("{\"create_request\":", false).join();
        socket.sendPing(ByteBuffer.allocate(1)).join();
        assertEquals("pong", poll(received));
        socket.sendText("{\"key\":\"YQ==\"}}\n", true).join();
        assertEquals(
                ByteString.copyFromUtf8("a"), next(served).getCreateRequest().getKey());
        for (int length : new int[] {1, 200, 100_000}) {
            String reason = "r".repeat(length);
            served.responses()
                    .send(WatchResponse.newBuilder().setCancelReason(reason).build());
            assertEquals("{\"result\":{\"cancel_reason\":\"" + reason + "\"}}", poll(received));
        }

        socket.sendText("{\"progress_request\":{}} {\"cancel_request\":{}}", true)
                .join();
        assertTrue(next(served).hasProgressRequest());
        assertTrue(next(served).hasCancelRequest());

        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        ScriptedPort.awaitEnd(served.client());
        assertEquals("closed", poll(received));
        port.awaitEmptyBudgets();
    }

    @Test
    void largeEventsAreOneMessageWhetherSharedOrFromDisk() throws Exception {
        WebSocket socket = open(http.newWebSocketBuilder(), "/v3/watch");
        Served served = port.nextStream();
        WatchResponse head = WatchResponse.newBuilder().setWatchId(7).build();
        Part part = new Part(WatchResponse.newBuilder()
                .addEvents(Event.newBuilder()
                        .setKv(KeyValue.newBuilder().setValue(ByteString.copyFromUtf8("abc".repeat(400_000)))))
                .build());
        Parts last = _ -> Result.of(new Parts.Next(part, null));
        Parts both = _ -> Result.of(new Parts.Next(part, last));
        int field = WatchResponse.EVENTS_FIELD_NUMBER;
        String event = "{\"kv\":{\"value\":\"" + "YWJj".repeat(400_000) + "\"}}";
        String response = "{\"result\":{\"watch_id\":\"7\",\"events\":[%s]}}";
        BlockingQueue<String> released = new LinkedBlockingQueue<>();

        served.responses().send(new V3Reply<>(new Outline.Shared<>(head, field, part), () -> released.add("shared")));
        assertTrue(response.formatted(event).equals(poll(received)), "the shared event");
        assertEquals("shared", poll(released));

        served.responses()
                .send(new V3Reply<>(
                        new Outline.Listed<>(head, field, 2L * part.message().getSerializedSize(), both),
                        () -> released.add("stored")));
        served.responses().send(head);
        assertTrue(response.formatted(event + "," + event).equals(poll(received)), "the events from disk");
        assertEquals("{\"result\":{\"watch_id\":\"7\"}}", poll(received));
        assertEquals("stored", poll(released));

        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        ScriptedPort.awaitEnd(served.client());
        port.awaitEmptyBudgets();
    }

    @Test
    void unaryCallRespondsOnceAndEndsWhenItsClientLeaves() throws Exception {
        open(http.newWebSocketBuilder().header("Cookie", "token=secret"), "/v3/kv/range")
                .sendText("{}", true)
                .join();
        Call call = port.nextCall();
        assertEquals("secret", call.client().token());
        call.respond(RangeResponse.newBuilder().setCount(1).build());
        assertEquals("{\"count\":\"1\"}", poll(received));
        assertEquals("closed", poll(received));

        WebSocket leaving = open(http.newWebSocketBuilder(), "/v3/kv/range");
        leaving.sendText("{}", true).join();
        Call waiting = port.nextCall();
        leaving.abort();
        ScriptedPort.awaitEnd(waiting.client());
        waiting.respond(RangeResponse.getDefaultInstance());
        port.awaitEmptyBudgets();
    }

    @Test
    void badMessagesEndTheCallWithTheReason() throws Exception {
        open(http.newWebSocketBuilder(), "/v3/watch")
                .sendText("[".repeat(2_000), true)
                .join();
        assertTrue(poll(received).contains("more than 1000 levels"));
        assertEquals("closed", poll(received));

        byte[] huge = {(byte) 0x81, (byte) 0xff, 0, 0, 0, 1, 0, 0, 0, 0};
        assertTrue(exchange(port, huge).contains("the message is larger than"));
        assertTrue(exchange(port, new byte[] {(byte) 0x81, 0}).contains("not masked"));
        port.awaitEmptyBudgets();
    }

    @Test
    void incompleteMessageTimesOut() throws Exception {
        try (ScriptedPort hasty = new ScriptedPort(null, "--client-timeout=300")) {
            var _ = exchange(hasty, new byte[] {(byte) 0x81});
            hasty.awaitMetric("muster_limit_refused_total{limit=\"client-timeout\"} 1");
        }
    }

    @Test
    void pagesOfOtherOriginsAreRejected() {
        CompletionException failure = assertThrows(
                CompletionException.class,
                () -> open(http.newWebSocketBuilder().header("Origin", "https://example.com"), "/v3/watch"));

        WebSocketHandshakeException handshake = assertInstanceOf(WebSocketHandshakeException.class, failure.getCause());
        assertEquals(403, handshake.getResponse().statusCode());
    }

    private static WatchRequest next(Served served) throws InterruptedException {
        return (WatchRequest) served.next().orElseThrow();
    }

    /// Sends raw bytes on a watch, and returns all that arrives until the server disconnects.
    private static String exchange(ScriptedPort to, byte[] bytes) throws Exception {
        URI server = to.uri("/");
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            socket.setSoTimeout(TIMEOUT_SECONDS * 1000);
            socket.getOutputStream().write(HANDSHAKE.replace("\n", "\r\n").getBytes(US_ASCII));
            assertEquals("HTTP/1.1 101", new String(socket.getInputStream().readNBytes(12), US_ASCII));
            socket.getOutputStream().write(bytes);
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private WebSocket open(WebSocket.Builder builder, String path) {
        return builder.buildAsync(URI.create(port.uri(path).toString().replace("http:", "ws:")), new Recorder())
                .join();
    }

    private final class Recorder implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void onOpen(WebSocket socket) {
            socket.request(Long.MAX_VALUE);
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                received.add(text.toString());
                text.setLength(0);
            }
            return CompletableFuture.allOf();
        }

        @Override
        public CompletionStage<?> onPong(WebSocket socket, ByteBuffer payload) {
            received.add("pong");
            return CompletableFuture.allOf();
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add("closed");
            return CompletableFuture.allOf();
        }
    }
}
