package io.muster.grpc;

import static io.muster.grpc.FrameClient.message;
import static io.muster.grpc.TestPort.ECHO;
import static io.muster.grpc.TestPort.STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Messages of which one fits on the heap, and four in the memory of arrival.
@Tag("integration")
class MessageIntakeTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final int BUDGET = 256 << 10;
    private static final int SIZE = 200_000;
    private static final int FRAME = 16_000;
    private static final byte[] LARGE = message(SIZE);

    private interface Scenario {
        void run(TestPort port, FrameClient client) throws Exception;
    }

    @Test
    void unfinishedRequestsHoldNoHeap() throws Exception {
        run(LONG, (port, client) -> {
            send(client, client.open(ECHO), 0, SIZE / 2);
            send(client, client.open(ECHO), 0, SIZE - 1);
            send(client, client.open(ECHO), 0, LARGE.length);
            send(client, client.open(STREAM), 0, LARGE.length);

            assertEquals(SIZE, port.nextStream().next().getValue().size());
            assertTrue(port.limits().bodyBytes().used() < FRAME);
        });
    }

    @Test
    void halfSentMessagesTimeOutAndOneThatWaitsForTheHeapDoesNot() throws Exception {
        run(Duration.ofMillis(200), (port, client) -> {
            send(client, client.open(STREAM), 0, LARGE.length);
            int waiting = client.open(STREAM);
            send(client, waiting, 0, LARGE.length);

            for (Method<?, ?> method : List.of(ECHO, STREAM)) {
                int half = client.open(method);
                send(client, half, 0, SIZE / 2);
                assertEquals(method.equals(ECHO) ? "CANCEL" : "INTERNAL_ERROR", client.outcome(half));
            }
            assertFalse(client.isReset(waiting));
            assertEquals(1, port.limits().requests().heap().waiting());
            assertEquals(SIZE, port.nextStream().next().getValue().size());
            assertEquals(SIZE, port.nextStream().next().getValue().size());
        });
    }

    // Like a proxy that sends nothing more on a connection while one of its streams is held back.
    @Test
    void connectionThatStandsStillLosesOnlyItsHeldBackCalls() throws Exception {
        run(LONG, (port, client) -> {
            List<Integer> admitted = new ArrayList<>();
            for (int call = 0; call < 4; call++) {
                admitted.add(client.open(STREAM));
                send(client, admitted.getLast(), 0, FRAME);
            }
            int heldBack = client.open(ECHO);
            // The whole first window.
            send(client, heldBack, 0, 65_535);
            TestPort.await("the queue", () -> port.limits().requests().arrival().waiting() == 1);

            assertEquals("RESOURCE_EXHAUSTED", client.outcome(heldBack));
            for (int stream : admitted) {
                send(client, stream, FRAME, LARGE.length);
                assertEquals(SIZE, port.nextStream().next().getValue().size());
            }
        });
    }

    private static void send(FrameClient client, int stream, int from, int to) throws Exception {
        for (int at = from; at < to; at += FRAME) {
            client.data(stream, Arrays.copyOfRange(LARGE, at, Math.min(to, at + FRAME)), false);
        }
        client.flush();
    }

    private static void run(Duration timeout, Scenario scenario) throws Exception {
        ClientPolicy lenient = new ClientPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, false);
        try (TestPort port = new TestPort(BUDGET, timeout, null, lenient)) {
            try (FrameClient client = new FrameClient(port.address())) {
                // From here on, the server's first window applies.
                client.frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
                scenario.run(port, client);
            }
            port.awaitEmptyBudgets();
        }
    }
}
