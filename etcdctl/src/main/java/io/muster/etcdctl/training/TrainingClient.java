package io.muster.etcdctl.training;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;

/// One client's mix of requests. The JVM compiles only the branches that a profile has seen, so the mix is wide:
/// Kubernetes' transactions, puts, lists, leases, the JSON gateway and v2, with values of many sizes.
final class TrainingClient {
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final String PREFIX = "/training/";

    private static final int KEYS = 200;
    private static final int LEASE_SECONDS = 60;
    private static final int ROUNDS_PER_LEASE = 8;
    private static final int ROUNDS_PER_COMPACTION = 100;

    private final V3Channel channel;
    private final HttpClient http;
    private final URI url;
    private final String prefix;
    private final Random random;
    private int rounds;

    /// @param url for the gateway and v2
    TrainingClient(V3Channel channel, HttpClient http, URI url, int number) {
        this.channel = channel;
        this.http = http;
        this.url = url;
        this.prefix = PREFIX + number + "/";
        this.random = new Random(number);
    }

    /// Sends about ten requests.
    ///
    /// @throws IllegalStateException if one of them fails
    void round() throws IOException, InterruptedException {
        rounds++;
        ByteString created = ByteString.copyFromUtf8(prefix + "new/" + rounds);
        long revision = change(created, 0, RequestOp.newBuilder().setRequestPut(put(created)));
        revision = change(created, revision, RequestOp.newBuilder().setRequestPut(put(created)));
        if (random.nextInt(4) == 0) {
            var delete = DeleteRangeRequest.newBuilder().setKey(created).setPrevKv(random.nextBoolean());
            // Half of these fail their comparison.
            var _ = change(
                    created,
                    revision - random.nextInt(2),
                    RequestOp.newBuilder().setRequestDeleteRange(delete));
        }
        for (int i = 0; i < 2; i++) {
            var _ = call(put(anyKey()).build());
            var _ = call(RangeRequest.newBuilder()
                    .setKey(anyKey())
                    .setSerializable(random.nextInt(4) == 0)
                    .build());
        }
        if (random.nextInt(4) == 0) {
            var _ = call(RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix))
                    .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                    .setLimit(1 + random.nextInt(30))
                    .build());
        }
        useHttp();
        if (rounds % ROUNDS_PER_LEASE == 0) {
            useLease();
        }
        if (rounds % ROUNDS_PER_COMPACTION == 0) {
            // Another client may have compacted further.
            var _ = channel.call(CompactionRequest.newBuilder()
                            .setRevision(revision / 2)
                            .build())
                    .join();
        }
    }

    /// @throws IllegalStateException if the call fails
    static Message call(V3Channel channel, Message request) throws InterruptedException {
        V3Channel.Reply reply = channel.call(request, new V3Channel.Options("", false, TIMEOUT));
        if (reply instanceof V3Channel.Reply.Response(Message response)) {
            return response;
        }
        throw new IllegalStateException(request.getClass().getSimpleName() + " has failed: " + reply);
    }

    private Message call(Message request) throws InterruptedException {
        return call(channel, request);
    }

    private long change(ByteString key, long revision, RequestOp.Builder change) throws InterruptedException {
        Message response = call(TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(revision))
                .addSuccess(change)
                .addFailure(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                .build());
        return ((TxnResponse) response).getHeader().getRevision();
    }

    private void useLease() throws InterruptedException {
        long lease = ((LeaseGrantResponse) call(
                        LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build()))
                .getID();
        var _ = call(put(anyKey()).setLease(lease).build());
        var _ = call(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        var _ = call(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private void useHttp() throws IOException, InterruptedException {
        Base64.Encoder base64 = Base64.getEncoder();
        String key = "{\"key\":\"" + base64.encodeToString(anyKey().toByteArray());
        String value = base64.encodeToString(value().toByteArray());
        String v2 = "/v2/keys" + prefix + random.nextInt(KEYS);
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> send("POST", "/v3/kv/put", key + "\",\"value\":\"" + value + "\"}");
            case 3 -> send("POST", "/v3/kv/range", key + "\"}");
            case 4, 5 -> send("PUT", v2, "value=" + "v".repeat(random.nextInt(KEYS)));
            case 6 -> send("GET", v2 + "?quorum=" + random.nextBoolean(), "");
            default -> send("GET", "/health", "");
        }
    }

    private void send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(url.resolve(path))
                .timeout(TIMEOUT)
                .header("Content-Type", method.equals("PUT") ? "application/x-www-form-urlencoded" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        int status = http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        if (status >= 300 && !(status == 404 && method.equals("GET"))) {
            throw new IllegalStateException(method + " " + path + " has failed with status " + status);
        }
    }

    private PutRequest.Builder put(ByteString key) {
        return PutRequest.newBuilder().setKey(key).setValue(value());
    }

    private ByteString anyKey() {
        return ByteString.copyFromUtf8(prefix + random.nextInt(KEYS));
    }

    // Mostly 32 bytes to 4 KiB, and now and then more than a frame.
    private ByteString value() {
        byte[] bytes = new byte[1 + random.nextInt(random.nextInt(100) == 0 ? 64 << 10 : 32 << random.nextInt(8))];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
