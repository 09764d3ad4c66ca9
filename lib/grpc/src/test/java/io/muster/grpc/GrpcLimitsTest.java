package io.muster.grpc;

import static io.muster.grpc.FrameClient.message;
import static io.muster.grpc.TestPort.ECHO;
import static io.muster.grpc.TestPort.STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The client timeout and the memory budgets, against clients that do not finish sending or do not read.
@Tag("integration")
class GrpcLimitsTest {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofHours(1);
    private static final int BUDGET = 256 << 10;
    private static final ClientPolicy LENIENT = new ClientPolicy(Duration.ZERO, Duration.ZERO, Duration.ZERO, false);

    private interface Scenario {
        void run(TestPort port, FrameClient client) throws Exception;
    }

    @Test
    void incompleteRequestsAreResetAndAnIdleStreamIsNot() throws Exception {
        run(SHORT, (port, client) -> {
            int idle = client.open(STREAM);
            client.data(idle, message(1), false);
            int headersOnly = client.open(STREAM);
            int endedEmpty = client.open(STREAM);
            client.data(endedEmpty, new byte[0], true);
            int halfPrefix = client.open(STREAM);
            client.data(halfPrefix, new byte[2], false);
            int halfMessage = client.open(ECHO);
            client.data(halfMessage, Arrays.copyOf(message(100), 50), false);
            int notEnded = client.open(ECHO);
            client.data(notEnded, message(1), false);
            client.flush();
            var _ = port.nextStream().next();

            for (int stream : new int[] {headersOnly, endedEmpty, halfPrefix, halfMessage, notEnded}) {
                assertEquals("CANCEL", client.outcome(stream), "stream " + stream);
            }
            assertEquals("OK", echo(client, 1));
            assertFalse(client.isReset(idle));

            client.data(idle, Arrays.copyOf(message(100), 50), false);
            assertEquals("CANCEL", client.outcome(idle));
        });
    }

    @Test
    void tricklingDoesNotExtendTheDeadline() throws Exception {
        run(SHORT, (port, client) -> {
            int stream = client.open(ECHO);
            client.data(stream, Arrays.copyOf(message(100_000), 10), false);
            client.flush();
            var _ = echo(client, 1);
            TestPort.await("the reset", () -> {
                client.data(stream, new byte[1], false);
                return echo(client, 1).equals("OK") && client.isReset(stream);
            });
            assertEquals("CANCEL", client.outcome(stream));
        });
    }

    // half a frame header; half a frame; headers that are never continued
    @ParameterizedTest
    @ValueSource(strings = {"000008", "0000080600000000000102", "00000101000000000183"})
    void incompleteFrameClosesTheConnection(String hex) throws Exception {
        run(SHORT, (_, client) -> {
            client.bytes(HexFormat.of().parseHex(hex));
            assertDisconnects(() -> client.outcome(1));
        });
    }

    @ParameterizedTest(name = "in frames of {0} bytes")
    @ValueSource(ints = {1, 16_000})
    void partialRequestsShareOneBudgetAndSmallRequestsStillPass(int frameBytes) throws Exception {
        run(LONG, (port, client) -> {
            int last = 0;
            for (int call = 0; call < 20; call++) {
                last = client.open(ECHO);
                client.data(last, Arrays.copyOf(message(500_000), 10), false);
                for (int frame = 0; frame < (frameBytes == 1 ? 105 : 1); frame++) {
                    client.data(last, new byte[frameBytes], false);
                }
                if (frameBytes == 1) {
                    client.data(last, new byte[2_000], false);
                }
            }

            assertEquals("UNAVAILABLE", client.outcome(last));
            assertTrue(port.limits().bodyBytes().used() > BUDGET / 2);
            assertEquals("OK", echo(client, 100));
        });
    }

    @Test
    void completeMessagesOfUnfinishedRequestsStayInTheBudget() throws Exception {
        run(LONG, (_, client) -> {
            int last = 0;
            for (int call = 0; call < 20; call++) {
                last = client.open(ECHO);
                client.data(last, message(16_000), false);
            }

            assertEquals("UNAVAILABLE", client.outcome(last));
        });
    }

    @Test
    void callsBeyondTheBudgetAreRefused() throws Exception {
        run(LONG, (port, client) -> {
            int last = 0;
            for (int call = 0; call < 50; call++) {
                last = client.open(STREAM);
            }

            assertEquals("UNAVAILABLE", client.outcome(last));
            assertFalse(client.isReset(1));
            assertTrue(port.limits().callBytes().used() > BUDGET / 2);
        });
    }

    // After a reset with an error, gRPC's C library reports the reset instead of the status.
    @Test
    void refusedCallsGetAStatusAndAResetWithoutError() throws Exception {
        run(LONG, LENIENT, (port, client) -> {
            int unary = client.open(ECHO);
            int streaming = client.open(STREAM);
            for (int stream : new int[] {unary, streaming}) {
                client.data(stream, Arrays.copyOf(message(2 << 20), 16_000), false);
                client.data(stream, new byte[16_000], false);
            }
            for (int stream : new int[] {unary, streaming}) {
                assertEquals("RESOURCE_EXHAUSTED", client.outcome(stream));
                assertEquals(Http2Error.NO_ERROR, client.reset(stream));
            }

            port.awaitEmptyBudgets();
            int last = 0;
            for (int call = 0; call < 50; call++) {
                last = client.open(STREAM);
            }
            assertEquals("UNAVAILABLE", client.outcome(last));
            assertEquals(Http2Error.NO_ERROR, client.reset(last));
        });
    }

    @Test
    void rejectedCallThatItsClientLeavesOpenIsClosed() throws Exception {
        run(LONG, (port, client) -> {
            int stream = client.open(new Method<>("test.Transport/Unknown", ECHO.question(), ECHO.answer()));

            assertEquals("UNIMPLEMENTED", client.outcome(stream));
            port.awaitEmptyBudgets();
        });
    }

    @Test
    void unreadResponsesShareOneBudget() throws Exception {
        run(LONG, (port, client) -> {
            var _ = client.open(STREAM);
            int second = client.open(STREAM);
            client.flush();
            port.nextStream().responses().send(FrameClient.value(BUDGET - 4_000));
            port.nextStream().responses().send(FrameClient.value(10_000));

            assertEquals("UNAVAILABLE", client.outcome(second));
            assertEquals("RESOURCE_EXHAUSTED", echo(client, 10_000));
            try (FrameClient other = new FrameClient(port.address())) {
                assertEquals("OK", echo(other, 100));
            }
        });
    }

    @Test
    void streamWhoseWindowStaysClosedIsReset() throws Exception {
        run(SHORT, (port, client) -> {
            int stream = client.open(STREAM);
            client.data(stream, message(1), false);
            client.flush();
            port.nextStream().responses().send(FrameClient.value(100_000));

            assertEquals("CANCEL", client.outcome(stream));
            port.awaitEmptyBudgets();
        });
    }

    @Test
    void unreadAcknowledgementsCloseTheConnection() throws Exception {
        run(LONG, (port, client) -> {
            assertDisconnects(() -> {
                for (int frame = 1; frame < 10_000_000; frame++) {
                    client.frame(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
                    // An unknown frame as a filler: 10,000 settings in one read would reach Netty's own limit first.
                    client.frame((byte) 0x7f, 0, 0, new byte[32]);
                    if (frame % 1000 == 0) {
                        client.flush();
                    }
                }
            });
            assertTrue(port.limits().responseBytes().refused() > 0);
        });
    }

    @Test
    void malformedRequestsEndOnlyTheirCall() throws Exception {
        run(LONG, (_, client) -> {
            int oversized = client.open(ECHO);
            client.data(oversized, Arrays.copyOf(message(2 << 20), 10), false);
            int twice = client.open(ECHO);
            client.data(twice, message(1), false);
            client.data(twice, message(1), true);
            // Each byte opens a group, which is how unknown fields nest.
            byte[] groups = message(10_000);
            Arrays.fill(groups, 5, groups.length, (byte) 0x13);
            int nested = client.open(ECHO);
            client.data(nested, groups, true);

            assertEquals("RESOURCE_EXHAUSTED", client.outcome(oversized));
            assertEquals("INTERNAL", client.outcome(twice));
            assertEquals("INVALID_ARGUMENT", client.outcome(nested));
            assertEquals("OK", echo(client, 1));
        });
    }

    @Test
    void lenientPortKeepsSilentAndStalledStreamsUntilMemoryIsScarce() throws Exception {
        run(SHORT, LENIENT, (port, client) -> {
            int silent = client.open(STREAM);
            int stalled = client.open(STREAM);
            client.flush();
            var _ = port.nextStream();
            Stream.Answers<BytesValue> responses = port.nextStream().responses();
            responses.send(FrameClient.value(BUDGET / 3));

            // Each of these takes at least one check of the client timeout.
            for (int check = 0; check < 3; check++) {
                assertEquals("CANCEL", client.outcome(client.open(ECHO)));
            }
            assertFalse(client.isReset(stalled));

            responses.send(FrameClient.value(BUDGET / 3));
            assertEquals("INTERNAL_ERROR", client.outcome(stalled));
            assertFalse(client.isReset(silent));
        });
    }

    @Test
    void lenientPortEndsAStalledStreamWhoseNextMessageIsOnDisk() throws Exception {
        run(SHORT, LENIENT, (port, client) -> {
            int stalled = client.open(STREAM);
            client.flush();
            Stream.Answers<BytesValue> responses = port.nextStream().responses();
            responses.send(FrameClient.value(BUDGET / 3));
            CompletableFuture<Boolean> closed = new CompletableFuture<>();
            responses.sendSliced(new OnDisk(closed));

            assertEquals("INTERNAL_ERROR", client.outcome(stalled));
            TestPort.await("the release of the message", closed::isDone);
        });
    }

    private record OnDisk(CompletableFuture<Boolean> closed) implements Outgoing.Sliced {
        @Override
        public long size() {
            return 1;
        }

        @Override
        public ByteString next(int max) {
            return ByteString.EMPTY;
        }

        @Override
        public CompletionStage<Optional<Refusal>> load() {
            return new CompletableFuture<>();
        }

        @Override
        public boolean isInMemory() {
            return false;
        }

        @Override
        public void close() {
            closed.complete(true);
        }
    }

    @Test
    void lenientPortRejectsWithAStatusAndKeepsRoomForUnaryCalls() throws Exception {
        run(LONG, LENIENT, (_, client) -> {
            int last = 0;
            for (int call = 0; call < 50; call++) {
                last = client.open(STREAM);
            }
            assertEquals("UNAVAILABLE", client.outcome(last));
            assertEquals("OK", echo(client, 1));

            int large = client.open(ECHO);
            client.data(large, Arrays.copyOf(message(500_000), 10), false);
            for (int frame = 0; frame < 20; frame++) {
                client.data(large, new byte[16_000], false);
            }
            assertEquals("RESOURCE_EXHAUSTED", client.outcome(large));
        });
    }

    @Test
    void waitingCallsLeaveRoomForShortOnes() throws Exception {
        run(LONG, LENIENT, (_, client) -> {
            int last = 0;
            for (int call = 0; call < 50; call++) {
                last = client.open(TestPort.LOCK);
            }
            assertEquals("RESOURCE_EXHAUSTED", client.outcome(last));
            assertEquals("OK", echo(client, 1));
        });
    }

    @Test
    void halfOfTheCallsAreAnnouncedUnlessTheLimitIsSet() throws Exception {
        try (TestPort port = new TestPort(40L * StreamGuard.CALL_BYTES, LONG, null, LENIENT, 0);
                FrameClient client = new FrameClient(port.address())) {
            assertEquals(20, client.announcedStreams());
            for (int call = 0; call < 19; call++) {
                var _ = client.open(STREAM);
            }
            assertEquals("OK", echo(client, 1));

            var _ = client.open(STREAM);
            assertEquals("REFUSED_STREAM", client.outcome(client.open(ECHO)));
        }
        run(LONG, LENIENT, (_, client) -> assertEquals(1000, client.announcedStreams()));
    }

    @Test
    void aConnectionThatTakesAllItCanLeavesStreamsForOthers() throws Exception {
        run(LONG, LENIENT, (port, greedy) -> {
            int last = 0;
            for (int call = 0; call < 50; call++) {
                last = greedy.open(call % 2 == 0 ? ECHO : STREAM);
            }
            assertEquals("UNAVAILABLE", greedy.outcome(last));

            try (FrameClient other = new FrameClient(port.address())) {
                int stream = other.open(STREAM);
                assertEquals("OK", echo(other, 1));
                assertFalse(other.isReset(stream));
            }
        });
    }

    @Test
    void aStreamWhoseEndMayHaveLeftTheSocketDoesNotCountAgainstTheLimit() throws Exception {
        try (TestPort port = new TestPort(64 << 20, LONG, null, LENIENT, 1);
                FrameClient client = new FrameClient(port.address())) {
            byte[] window = ByteBuffer.allocate(4).putInt(1 << 30).array();
            client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, 0, window);
            client.frame(Http2FrameTypes.WINDOW_UPDATE, 0, client.open(STREAM), window);
            client.flush();
            port.nextStream().responses().send(FrameClient.value(8 << 20));
            TestPort.await("a full socket", port::waitsForSocket);

            client.data(client.open(STREAM), message(7), false);
            client.flush();

            assertEquals(7, port.nextStream().next().getValue().size());
        }
    }

    @Test
    void lenientPortAllowsManyCancellationsAndPings() throws Exception {
        run(LONG, LENIENT, (_, client) -> {
            for (int call = 0; call < 500; call++) {
                client.frame(Http2FrameTypes.RST_STREAM, 0, client.open(STREAM), new byte[] {0, 0, 0, 8});
                client.frame(Http2FrameTypes.PING, 0, 0, new byte[8]);
            }
            assertEquals("OK", echo(client, 1));
        });
    }

    // grpc-java pings after 10 seconds at the earliest.
    @Test
    void clientThatIgnoresPingsIsDisconnected() throws Exception {
        run(LONG, new ClientPolicy(Duration.ZERO, SHORT, SHORT, false), (_, client) -> {
            int stream = client.open(STREAM);
            assertDisconnects(() -> client.outcome(stream + 2));
        });
    }

    private static String echo(FrameClient client, int size) throws Exception {
        int stream = client.open(ECHO);
        client.data(stream, message(size), true);
        return client.outcome(stream);
    }

    private static void assertDisconnects(Executable use) {
        assertNotEquals(
                SocketTimeoutException.class,
                assertThrows(IOException.class, use).getClass());
    }

    private static void run(Duration timeout, Scenario scenario) throws Exception {
        run(timeout, ClientPolicy.STRICT, scenario);
    }

    private static void run(Duration timeout, ClientPolicy policy, Scenario scenario) throws Exception {
        try (TestPort port = new TestPort(BUDGET, timeout, null, policy)) {
            try (FrameClient client = new FrameClient(port.address())) {
                scenario.run(port, client);
            }
            port.awaitEmptyBudgets();
        }
    }
}
