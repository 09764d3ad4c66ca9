package io.muster.grpc;

import static io.muster.grpc.FrameClient.message;
import static io.muster.grpc.TestPort.ECHO;
import static io.muster.grpc.TestPort.LOCK;
import static io.muster.grpc.TestPort.STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.BytesValue;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What gRPC adds to HTTP/2: headers, deadlines, compression, keepalive and the graceful stop.
@Tag("integration")
class GrpcProtocolTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final int FIRST_WINDOW = 65_535;
    private static final int STEPS = 8;
    private static final int STEP_BYTES = 1000;
    private static final ClientPolicy RARE_PINGS = new ClientPolicy(LONG, Duration.ZERO, Duration.ZERO, false);

    private interface Scenario {
        void run(TestPort port, FrameClient client) throws Exception;
    }

    @ParameterizedTest
    @CsvSource({
        ":method, GET, 405, INTERNAL",
        "content-type, application/grpc-web, 415, INVALID_ARGUMENT",
        "connection, close, 400, INTERNAL",
        "grpc-timeout, 5, 400, INTERNAL",
        "grpc-timeout, -5S, 400, INTERNAL",
        "grpc-timeout, 123456789S, 400, INTERNAL",
        "grpc-timeout, 0n, 200, DEADLINE_EXCEEDED",
        "grpc-encoding, snappy, 200, UNIMPLEMENTED",
        ":path, '', 200, UNIMPLEMENTED"
    })
    void invalidHeadersEndOnlyTheirCall(String name, String value, String httpStatus, String outcome) throws Exception {
        run(RARE_PINGS, (_, client) -> {
            int call = client.open(ECHO, headers -> headers.set(name, value));
            client.data(call, message(1), true);

            assertEquals(outcome, client.outcome(call));
            assertEquals(httpStatus, client.trailers(call).status().toString());
            assertEquals("OK", echo(client));
        });
    }

    @ParameterizedTest
    @CsvSource({
        ":authority, ''",
        ":authority, '#initially=[a;b]'",
        "content-type, application/grpc+proto",
        "grpc-encoding, identity",
        "grpc-encoding, gzip",
        "grpc-timeout, 99999999H",
        "grpc-timeout, 999999H"
    })
    void unusualHeadersAreServed(String name, String value) throws Exception {
        run(RARE_PINGS, (_, client) -> {
            int call = client.open(ECHO, headers -> headers.set(name, value));
            client.data(call, message(1), true);
            assertEquals("OK", client.outcome(call));
        });
    }

    @Test
    void deadlineEndsAWaitingCallAndAStream() throws Exception {
        run(RARE_PINGS, (port, client) -> {
            for (Method<?, ?> method : List.of(LOCK, STREAM)) {
                int call = client.open(method, headers -> headers.set("grpc-timeout", "20m"));
                client.data(call, message(1), true);
                assertEquals("CANCEL", client.outcome(call));
            }
            port.awaitEmptyBudgets();
        });
    }

    @ParameterizedTest
    @ValueSource(bytes = {Http2FrameTypes.RST_STREAM, Http2FrameTypes.WINDOW_UPDATE})
    void frameOfAStreamThatWasNeverOpenedIsIgnored(byte type) throws Exception {
        run(RARE_PINGS, (_, client) -> {
            int call = client.open(ECHO);
            client.frame(type, 0, call + 2, new byte[] {0, 0, 0, 8});
            client.data(call, message(1), true);
            assertEquals("OK", client.outcome(call));
        });
    }

    @Test
    void statusTextIsPercentEncoded() throws Exception {
        run(RARE_PINGS, (port, client) -> {
            int call = client.open(STREAM);
            client.flush();
            port.nextStream().responses().finish(new Refusal(Code.NOT_FOUND, " 5 % é\r\n "));

            assertEquals("NOT_FOUND", client.outcome(call));
            assertEquals(
                    "%205 %25 %C3%A9%0D%0A%20",
                    client.trailers(call).get("grpc-message").toString());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 3000})
    void messagesArriveWholeAndInOrderInAnyFrames(int longestFrame) throws Exception {
        run(RARE_PINGS, (port, client) -> {
            List<Integer> sizes = List.of(0, 3, 0, 200, longestFrame, 1, 2 * longestFrame);
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            sizes.forEach(size -> all.writeBytes(message(size)));
            byte[] bytes = all.toByteArray();
            int call = client.open(STREAM);
            Random random = new Random(longestFrame);
            for (int at = 0; at < bytes.length; ) {
                int end = Math.min(bytes.length, at + random.nextInt(longestFrame + 1));
                client.data(call, Arrays.copyOfRange(bytes, at, end), false);
                at = end;
            }
            client.flush();

            TestPort.Served served = port.nextStream();
            for (int size : sizes) {
                assertEquals(FrameClient.value(size), served.next());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 50, 4000})
    void truncatedMessageFailsItsCall(int sent) throws Exception {
        run(RARE_PINGS, (_, client) -> {
            for (Method<?, ?> method : List.of(ECHO, STREAM)) {
                int call = client.open(method);
                client.data(call, Arrays.copyOf(message(5000), sent), true);
                assertEquals("INTERNAL", client.outcome(call));
            }
        });
    }

    @Test
    void compressedMessageNeedsItsEncodingAndStaysWithinTheLimit() throws Exception {
        run(RARE_PINGS, (port, client) -> {
            int stream = client.open(STREAM, headers -> headers.set("grpc-encoding", "gzip"));
            client.data(stream, compressed(10_000), false);
            client.data(stream, compressed(port.limits().messageBytes()), false);
            int undeclared = client.open(ECHO);
            client.data(undeclared, compressed(1), true);
            client.flush();

            assertEquals(FrameClient.value(10_000), port.nextStream().next());
            assertEquals("RESOURCE_EXHAUSTED", client.outcome(stream));
            assertEquals("INTERNAL", client.outcome(undeclared));
        });
    }

    @Test
    void earlyPingsCloseTheConnectionUnlessResponsesComeBetween() throws Exception {
        run(RARE_PINGS, (_, client) -> {
            for (int round = 0; round < 3; round++) {
                ping(client, 3);
                assertEquals("OK", echo(client));
            }
            ping(client, 4);
            assertEquals(new FrameClient.GoAway(5, Http2Error.ENHANCE_YOUR_CALM, "too_many_pings"), client.goAway());
        });
    }

    // As Go's client does to measure the bandwidth.
    @Test
    void pingsBetweenTheFramesOfOneResponseAreAllowed() throws Exception {
        run(RARE_PINGS, (port, client) -> {
            int call = client.open(STREAM);
            client.flush();
            Stream.Answers<BytesValue> responses = port.nextStream().responses();
            responses.send(FrameClient.value(FIRST_WINDOW + STEPS * STEP_BYTES));
            client.awaitData(FIRST_WINDOW);
            for (int step = 1; step <= STEPS; step++) {
                ping(client, 1);
                byte[] increment =
                        ByteBuffer.allocate(Integer.BYTES).putInt(STEP_BYTES).array();
                client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, increment);
                client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, call, increment);
                client.awaitData(FIRST_WINDOW + step * STEP_BYTES);
            }

            // Without further frames, they count.
            ping(client, 4);
            assertEquals("too_many_pings", client.goAway().text());
        });
    }

    @Test
    void clientThatAcknowledgesPingsStaysConnected() throws Exception {
        Duration often = Duration.ofMillis(10);
        run(new ClientPolicy(LONG, often, Duration.ofSeconds(1), false), (_, client) -> {
            client.acknowledgePing();
            client.acknowledgePing();
            assertEquals("OK", echo(client));
        });
    }

    @Test
    void drainServesTheCallThatCrossesItsFirstGoAway() throws Exception {
        run(RARE_PINGS, (port, client) -> {
            assertEquals("OK", echo(client));
            port.drain();
            assertEquals(new FrameClient.GoAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, ""), client.goAway());
            int crossing = client.open(ECHO);
            client.acknowledgePing();
            assertEquals(new FrameClient.GoAway(crossing, Http2Error.NO_ERROR, ""), client.goAway());

            client.data(crossing, message(1), true);
            assertEquals("OK", client.outcome(crossing));
            assertThrows(EOFException.class, client::read);
        });
    }

    private static void ping(FrameClient client, int times) {
        for (int i = 0; i < times; i++) {
            client.frame(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
        }
    }

    private static String echo(FrameClient client) throws Exception {
        int call = client.open(ECHO);
        client.data(call, message(1), true);
        return client.outcome(call);
    }

    private static byte[] compressed(int size) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(body)) {
            FrameClient.value(size).writeTo(gzip);
        }
        return ByteBuffer.allocate(5 + body.size())
                .put((byte) 1)
                .putInt(body.size())
                .put(body.toByteArray())
                .array();
    }

    private static void run(ClientPolicy policy, Scenario scenario) throws Exception {
        try (TestPort port = new TestPort(4 << 20, LONG, null, policy)) {
            try (FrameClient client = new FrameClient(port.address())) {
                scenario.run(port, client);
            }
            port.awaitEmptyBudgets();
        }
    }
}
