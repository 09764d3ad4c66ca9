package io.muster.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Int64Value;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every byte reaches a real gRPC client, with random message sizes, bursts and closed flow-control windows.
class TransportTest {
    private static final Method<Int64Value, BytesValue> BURST =
            new Method<>("test.Transport/Burst", Int64Value.getDefaultInstance(), BytesValue.getDefaultInstance());
    private static final int BURSTS = 25;
    private static final int BURST_MESSAGES_MAX = 1000;
    // below the limit for unread bytes, at which the server ends the call
    private static final int BURST_BYTES = 400 << 10;
    private static final int TIMEOUT_SECONDS = 30;

    private final Semaphore burstsSent = new Semaphore(0);
    private final BlockingQueue<BytesValue> received = new LinkedBlockingQueue<>();

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void everyByteArrives(long seed) throws Exception {
        Random random = new Random(seed);
        Services services = new Services("").stream(BURST, (responses, _) -> new BurstSender(responses, burstsSent));
        try (TestPort port = TestPort.start(services)) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(port.address())
                    .usePlaintext()
                    .flowControlWindow(1 << random.nextInt(14, 20))
                    .build();
            try {
                ClientCall<Int64Value, BytesValue> call = start(channel);
                for (int burst = 0; burst < BURSTS; burst++) {
                    receiveBurst(call, random);
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private void receiveBurst(ClientCall<Int64Value, BytesValue> call, Random random) throws InterruptedException {
        long seed = random.nextLong();
        call.sendMessage(Int64Value.of(seed));
        // The client requests nothing until the server has sent everything, so a large burst closes the window.
        assertTrue(burstsSent.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS), "the server sends burst " + seed);
        List<BytesValue> expected = burst(seed);
        int requested = 0;
        for (int i = 0; i < expected.size(); i++) {
            if (i == requested) {
                int more = 1 + random.nextInt(expected.size() - i);
                call.request(more);
                requested += more;
            }
            assertEquals(
                    expected.get(i),
                    received.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS),
                    "message " + i + " of burst " + seed);
        }
    }

    private ClientCall<Int64Value, BytesValue> start(ManagedChannel channel) {
        MethodDescriptor<Int64Value, BytesValue> method = MethodDescriptor.newBuilder(
                        ProtoLiteUtils.marshaller(BURST.question()), ProtoLiteUtils.marshaller(BURST.answer()))
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName(BURST.name())
                .build();
        ClientCall<Int64Value, BytesValue> call = channel.newCall(method, CallOptions.DEFAULT);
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

    private static List<BytesValue> burst(long seed) {
        Random random = new Random(seed);
        int sizeLimit = 1 << random.nextInt(3, 18);
        int count = 1 + random.nextInt(BURST_MESSAGES_MAX);
        List<BytesValue> messages = new ArrayList<>();
        int total = 0;
        while (messages.size() < count && total < BURST_BYTES) {
            byte[] bytes = new byte[random.nextInt(sizeLimit)];
            random.nextBytes(bytes);
            messages.add(BytesValue.of(ByteString.copyFrom(bytes)));
            total += bytes.length;
        }
        return messages;
    }

    /// Responds to each seed with its burst.
    private record BurstSender(Stream.Answers<BytesValue> responses, Semaphore sent) implements Stream<Int64Value> {
        @Override
        public CompletionStage<Void> take(Int64Value seed) {
            burst(seed.getValue()).forEach(responses::send);
            sent.release();
            return CompletableFuture.allOf();
        }

        @Override
        public void close() {
            // holds no resources
        }
    }
}
