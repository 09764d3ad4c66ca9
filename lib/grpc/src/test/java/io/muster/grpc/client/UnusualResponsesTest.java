package io.muster.grpc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.net.Deadline;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.client.V3Channel.Unreachable;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The client against a server that sends given bytes. A frame is its length, type, flags, stream and payload.
class UnusualResponsesTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String SETTINGS = "000000 04 00 00000000";
    // Status 200, and the content type application/grpc.
    private static final String GRPC = "88 5f10 6170706c69636174696f6e2f67727063";
    private static final String HEADERS = "000013 01 04 00000001" + GRPC;
    private static final String OK = "00000f 01 05 00000001 000b 677270632d737461747573 0130";

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final V3Channel channel = V3Channel.plain("http://127.0.0.1:" + server.getLocalPort(), TIMEOUT);

    UnusualResponsesTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        channel.close();
        server.close();
    }

    @Test
    void readsPaddingPrioritiesContinuationsAndUnknownFrames() throws IOException {
        Reply reply = respond("000001 fa 00 00000000 00"
                + "000008 01 28 00000001 02 0000000010 0000"
                + "000013 09 04 00000001" + GRPC
                + "000006 00 08 00000001 02 000000 0000"
                + "000004 00 00 00000001 0002 2007"
                + OK);

        assertEquals(new Reply.Response(RangeResponse.newBuilder().setCount(7).build()), reply);
    }

    @ParameterizedTest
    @CsvSource({
        "000005 01 04 00000001 4803353033, UNAVAILABLE, its HTTP status is 503",
        "000001 01 05 00000001 8d, UNIMPLEMENTED, its HTTP status is 404",
        "000001 01 04 00000001 88, UNKNOWN, not gRPC",
        "000004 03 00 00000001 00000007, UNAVAILABLE, reset the stream",
        "000008 07 00 00000000 0000000000000000, UNAVAILABLE, is closing",
        "000001 01 04 00000001 be, UNAVAILABLE, invalid HTTP/2 headers",
        "ffffff 00 00 00000001, UNAVAILABLE, exceeds the limit",
        "000000 09 04 00000001, UNAVAILABLE, unexpected HTTP/2 frame",
        HEADERS + ", UNAVAILABLE, closed the connection",
        HEADERS + OK + ", INTERNAL, without a response",
        HEADERS + "000006 00 00 00000001 0000000002 20" + OK + ", INTERNAL, incomplete",
        HEADERS + "000006 00 00 00000001 0000000001 20" + OK + ", INTERNAL, invalid response",
        HEADERS + "000005 00 00 00000001 0100000000" + OK + ", INTERNAL, compressed",
        HEADERS + "000000 00 01 00000001, INTERNAL, without a gRPC status",
    })
    void faultyResponseEndsTheCall(String frames, String code, String text) throws IOException {
        Reply.Status status = (Reply.Status) respond(frames);

        assertEquals(code, status.code(), status.text());
        assertTrue(status.text().contains(text), status.text());
    }

    @Test
    void silentServerTimesOutAndAnHttp1ServerIsNamed() throws Exception {
        assertEquals(
                new Unreachable("i/o timeout", false),
                channel.connection()
                        .awaitReady(Deadline.in(Duration.ofMillis(1)))
                        .orElseThrow());
        try (Socket socket = server.accept()) {
            var _ = Thread.ofPlatform().daemon().start(() -> refuseAll(socket));
            Unreachable cause =
                    channel.connection().awaitReady(Deadline.in(TIMEOUT)).orElseThrow();

            assertTrue(cause.accepted() && cause.reason().startsWith("the response is not HTTP/2"), cause.reason());
        }
    }

    @Test
    void pingIsAcknowledged() throws IOException {
        CompletableFuture<Reply> reply = channel.call(RangeRequest.getDefaultInstance());
        try (Socket socket = accept()) {
            send(socket, "000008 06 00 00000000 0102030405060708");

            assertEquals("0102030405060708", awaitFrame(socket, FrameSocket.PING));
            assertFalse(reply.isDone());
        }
    }

    // The client connects again if the first refusal comes before it waits.
    private void refuseAll(Socket first) {
        byte[] refusal = "HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        try {
            first.getOutputStream().write(refusal);
            try (Socket second = server.accept()) {
                second.getOutputStream().write(refusal);
                var _ = second.getInputStream().readAllBytes();
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private Reply respond(String frames) throws IOException {
        CompletableFuture<Reply> reply = channel.call(RangeRequest.getDefaultInstance());
        try (Socket socket = accept()) {
            send(socket, frames);
            socket.shutdownOutput();
            return reply.join();
        }
    }

    // Returns once the request has arrived.
    private Socket accept() throws IOException {
        Socket socket = server.accept();
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getInputStream().skipNBytes(24);
        send(socket, SETTINGS);
        assertEquals("0000000000", awaitFrame(socket, FrameSocket.DATA));
        return socket;
    }

    private static String awaitFrame(Socket socket, int type) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5);
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == type) {
                return HexFormat.of().formatHex(payload);
            }
        }
    }

    private static void send(Socket socket, String hex) throws IOException {
        socket.getOutputStream().write(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
