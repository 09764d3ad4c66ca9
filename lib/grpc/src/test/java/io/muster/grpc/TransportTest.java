package io.muster.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.grpc.stub.ClientCalls;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.testing.TcpRelay;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/// Every byte travels between a real gRPC client and the port, in bursts of random messages that a relay splits into
/// random writes.
@Tag("integration")
@ParameterizedClass(name = "seed {0}, TLS {1}")
@CsvSource({"1, false", "2, false", "3, true", "4, true"})
class TransportTest {
    private static final TestAuthority CA = new TestAuthority("test");
    private static final int BURSTS = 8;
    private static final int BURST_MESSAGES_MAX = 1000;
    // below the limit for unread bytes, at which the server ends the call
    private static final int BURST_BYTES = 400 << 10;
    private static final int LARGE_WINDOW = 16 << 20;

    private final long seed;
    private final boolean tls;
    private final Random random;
    private final BlockingQueue<BytesValue> received = new LinkedBlockingQueue<>();

    @TempDir
    private Path directory;

    private TestPort port;
    private TcpRelay relay;
    private final List<ManagedChannel> channels = new ArrayList<>();

    TransportTest(long seed, boolean tls) {
        this.seed = seed;
        this.tls = tls;
        this.random = new Random(seed);
    }

    @BeforeEach
    void start() throws Exception {
        port = new TestPort(8 << 20, Duration.ofHours(1), tls ? CA.issue("server", "EC") : null);
        relay = new TcpRelay(0, port.address().getPort());
        relay.chop(seed, TestPort.SOCKET_BYTES);
    }

    @AfterEach
    void stop() throws Exception {
        try (TestPort _ = port) {
            channels.forEach(ManagedChannel::shutdownNow);
            relay.close();
            port.awaitEmptyBudgets();
        }
    }

    @Test
    void responsesArriveAfterAClosedWindow() throws Exception {
        ClientCall<BytesValue, BytesValue> call = call(1 << random.nextInt(12, 17));
        TestPort.Served server = port.nextStream();
        for (int i = 0; i < BURSTS; i++) {
            List<BytesValue> burst = burst();
            // The client requests nothing until the server has sent everything.
            burst.forEach(server.responses()::send);
            receive(call, burst);
        }
    }

    @Test
    void responsesArriveAfterAStalledSocket() throws Exception {
        ClientCall<BytesValue, BytesValue> call = call(LARGE_WINDOW);
        TestPort.Served server = port.nextStream();
        for (int i = 0; i < BURSTS / 2; i++) {
            relay.stall();
            List<BytesValue> burst = new ArrayList<>(burst());
            burst.add(random.nextInt(burst.size()), message(BURST_BYTES));
            burst.forEach(server.responses()::send);
            TestPort.await("a full socket", port::waitsForSocket);
            relay.resume();
            receive(call, burst);
        }
    }

    @Test
    void requestsArriveAfterAClosedWindowOrAStalledSocket() throws Exception {
        ClientCall<BytesValue, BytesValue> call = call(LARGE_WINDOW);
        TestPort.Served server = port.nextStream();
        for (int i = 0; i < BURSTS; i++) {
            boolean stalls = i % 2 == 1;
            if (stalls) {
                relay.stall();
            }
            List<BytesValue> burst = new ArrayList<>(burst());
            burst.add(random.nextInt(1, burst.size() + 1), message(BURST_BYTES));
            burst.forEach(call::sendMessage);
            if (!stalls) {
                // The server reads one message, and then nothing until the test takes that.
                TestPort.await(
                        "a filling window", () -> port.limits().bodyBytes().used() > 24 << 10);
            }
            relay.resume();
            for (BytesValue message : burst) {
                assertEquals(message, server.next(), "burst " + i);
            }
        }
    }

    @Test
    void burstsCrossInBothDirections() throws Exception {
        ClientCall<BytesValue, BytesValue> call = call(1 << random.nextInt(12, 20));
        TestPort.Served server = port.nextStream();
        call.request(Integer.MAX_VALUE);
        for (int i = 0; i < BURSTS; i++) {
            List<BytesValue> burst = burst();
            burst.forEach(call::sendMessage);
            for (int echoed = 0; echoed < burst.size(); echoed++) {
                server.responses().send(server.next());
            }
            for (BytesValue message : burst) {
                assertEquals(message, TestPort.poll(received), "burst " + i);
            }
        }
    }

    @Test
    void streamsOfOneConnectionEndAfterTheirOwnMessages() throws Exception {
        ManagedChannel channel = channel(1 << 12);
        List<Iterator<BytesValue>> calls = new ArrayList<>();
        List<TestPort.Served> servers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TestPort.TIMEOUT_SECONDS, TimeUnit.SECONDS);
            calls.add(ClientCalls.blockingServerStreamingCall(channel.newCall(streamMethod(), options), message(1)));
            servers.add(port.nextStream());
        }
        List<List<BytesValue>> bursts = List.of(burst(), List.of(), burst());
        for (int i = 0; i < servers.size(); i++) {
            bursts.get(i).forEach(servers.get(i).responses()::send);
            servers.get(i).responses().finish(null);
        }
        for (int i = 0; i < calls.size(); i++) {
            List<BytesValue> messages = new ArrayList<>();
            calls.get(i).forEachRemaining(messages::add);
            assertEquals(bursts.get(i), messages, "stream " + i);
        }
    }

    private void receive(ClientCall<BytesValue, BytesValue> call, List<BytesValue> burst) throws InterruptedException {
        int requested = 0;
        for (int i = 0; i < burst.size(); i++) {
            if (i == requested) {
                int more = 1 + random.nextInt(burst.size() - i);
                call.request(more);
                requested += more;
            }
            assertEquals(burst.get(i), TestPort.poll(received), "message " + i);
        }
    }

    private ManagedChannel channel(int window) throws Exception {
        Path ca = directory.resolve("ca.pem");
        CA.write(ca);
        ChannelCredentials credentials = tls
                ? TlsChannelCredentials.newBuilder().trustManager(ca.toFile()).build()
                : InsecureChannelCredentials.create();
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", relay.port(), credentials)
                .flowControlWindow(window)
                .build();
        channels.add(channel);
        return channel;
    }

    private static MethodDescriptor<BytesValue, BytesValue> streamMethod() {
        MethodDescriptor.Marshaller<BytesValue> bytes = ProtoLiteUtils.marshaller(BytesValue.getDefaultInstance());
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(TestPort.STREAM.name())
                .build();
    }

    private ClientCall<BytesValue, BytesValue> call(int window) throws Exception {
        ClientCall<BytesValue, BytesValue> call = channel(window).newCall(streamMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(BytesValue message) {
                        received.add(message);
                    }
                },
                new Metadata());
        return call;
    }

    private List<BytesValue> burst() {
        int sizeLimit = 1 << random.nextInt(3, 18);
        int count = 1 + random.nextInt(BURST_MESSAGES_MAX);
        List<BytesValue> messages = new ArrayList<>();
        for (int total = 0; messages.size() < count && total < BURST_BYTES; ) {
            messages.add(message(random.nextInt(sizeLimit)));
            total += messages.getLast().getSerializedSize();
        }
        return messages;
    }

    private BytesValue message(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return BytesValue.of(ByteString.copyFrom(bytes));
    }
}
