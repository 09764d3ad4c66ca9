package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import io.muster.grpc.V3MethodTable;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LockGrpc;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.MaintenanceGrpc;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.SnapshotRequest;
import io.muster.grpc.v3.SnapshotResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.keyspace.server.Servers.Place;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// gRPC and WebSockets through a proxy to real members.
@Tag("integration")
class ProxyV3Test {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ByteString KEY = ByteString.copyFromUtf8("a");
    private static final String JSON_WATCH = "{\"create_request\":{\"key\":\"YQ==\"}}";
    private static final WatchRequest WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
            .build();

    private Servers servers;
    private Place member;
    private Place proxy;
    private ManagedChannel channel;
    private V3Channel client;

    @BeforeEach
    void connect(@TempDir Path root) {
        servers = new Servers(root);
        member = servers.place("m");
        proxy = servers.place("proxy");
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", proxy.client(), InsecureChannelCredentials.create())
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        client = V3Channel.plain(proxy.clientUrl(), LIMIT);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        client.close();
        servers.close();
    }

    @Test
    void forwardsEveryKindOfCall() throws Exception {
        servers.start(member);
        startProxy("on", member);
        byte[] large = new byte[1 << 20];
        new Random(1).nextBytes(large);
        for (int i = 0; i < 6; i++) {
            var _ = kv().withCompression(i == 0 ? "gzip" : "identity")
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("large" + i))
                            .setValue(ByteString.copyFrom(large))
                            .build());
        }
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("l"))
                .setRangeEnd(ByteString.copyFromUtf8("m"))
                .build();
        List<KeyValue> pairs = kv().range(all).getKvsList();
        assertEquals(6, pairs.size());
        assertTrue(pairs.stream().allMatch(pair -> pair.getValue().equals(ByteString.copyFrom(large))));
        List<KeyValue> streamed = new ArrayList<>();
        kv().rangeStream(all)
                .forEachRemaining(
                        part -> streamed.addAll(part.getRangeResponse().getKvsList()));
        assertEquals(pairs, streamed);

        Iterator<SnapshotResponse> snapshot = MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .snapshot(SnapshotRequest.getDefaultInstance());
        long bytes = 0;
        while (snapshot.hasNext()) {
            bytes += snapshot.next().getBlob().size();
        }
        assertTrue(bytes > 6L * large.length);

        Status refused = assertThrows(StatusRuntimeException.class, () -> kv().put(PutRequest.getDefaultInstance()))
                .getStatus();
        assertEquals(
                "INVALID_ARGUMENT etcdserver: key is not provided", refused.getCode() + " " + refused.getDescription());

        long lease = grant();
        var renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
        try (V3Channel.Call renewals = client.open(renewal);
                V3Channel.Call watch = client.open(WATCH)) {
            assertEquals(lease, next(renewals, LeaseKeepAliveResponse.class).getID());
            renewals.send(renewal);
            assertEquals(lease, next(renewals, LeaseKeepAliveResponse.class).getID());
            assertTrue(next(watch, WatchResponse.class).getCreated());
            put(ByteString.copyFrom(large));
            assertEquals(
                    large.length,
                    next(watch, WatchResponse.class)
                            .getEvents(0)
                            .getKv()
                            .getValue()
                            .size());
        }
    }

    @Test
    void cancellationReachesTheMember() throws Exception {
        servers.start(member);
        startProxy("on", member);
        var locks = LockGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        var _ = locks.lock(
                LockRequest.newBuilder().setName(KEY).setLease(grant()).build());
        RangeRequest waiters = RangeRequest.newBuilder()
                .setKey(KEY)
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .build();

        var second = LockGrpc.newFutureStub(channel)
                .lock(LockRequest.newBuilder().setName(KEY).setLease(grant()).build());
        Eventually.await("the second client's key", () -> kv().range(waiters).getCount() == 2);
        second.cancel(true);
        Eventually.await("its removal", () -> kv().range(waiters).getCount() == 1);

        channel.shutdownNow();
        client.close();
        Eventually.await("the end of the connections", () -> used("grpc-connection-bytes") == 0);
        Eventually.await("the end of the calls", () -> used("grpc-call-bytes") == 0);
    }

    @Test
    void clientThatDoesNotReadHoldsBackTheMember() throws Exception {
        servers.start(member);
        startProxy("on", member);
        int events = 24;
        try (V3Channel.Call watch = client.open(WATCH)) {
            assertTrue(next(watch, WatchResponse.class).getCreated());
            for (int i = 0; i < events; i++) {
                put(ByteString.copyFrom(new byte[1 << 20]));
                assertTrue(used("response-bytes") < 512 << 10);
            }
            for (int seen = 0; seen < events; ) {
                seen += next(watch, WatchResponse.class).getEventsCount();
            }
        }
        Eventually.await("the release of the memory", () -> used("response-bytes") == 0);
    }

    @Test
    void readonlyProxyForwardsOnlyReads() throws Exception {
        servers.start(member);
        startProxy("readonly", member);
        Set<String> forwarded = new TreeSet<>();
        Map<String, CompletableFuture<String>> outcomes = new HashMap<>();
        V3MethodTable.names().forEach(name -> outcomes.put(name.substring(name.lastIndexOf('.') + 1), outcome(name)));
        // These two wait for a leader and a request.
        outcomes.keySet().removeAll(Set.of("Election/Observe", "Watch/Watch"));
        outcomes.forEach((name, outcome) -> {
            if (!outcome.join().contains("read-only proxy")) {
                forwarded.add(name);
            }
        });
        assertEquals(
                "[Auth/AuthStatus, Auth/Authenticate, Cluster/MemberList, Election/Leader, Health/Check, Health/Watch,"
                        + " KV/Range, KV/RangeStream, Lease/LeaseLeases, Lease/LeaseTimeToLive, Maintenance/Status]",
                forwarded.toString());
        try (V3Channel.Call watch = client.open(WATCH)) {
            assertTrue(next(watch, WatchResponse.class).getCreated());
        }

        for (String path : List.of("kv/put", "kv/txn?method=POST", "lease/keepalive", "maintenance/snapshot")) {
            try (var socket = new GatewaySocket(proxy.clientUrl() + "/v3/" + path)) {
                assertEquals(501, socket.status(), path);
            }
        }
        try (var socket = new GatewaySocket(proxy.clientUrl() + "/v3/watch")) {
            assertTrue(socket.ask(JSON_WATCH).contains("\"created\":true"));
        }
    }

    @Test
    void streamsEndWithTheirMemberAndTheNextCallFindsAnother() throws Exception {
        Place[] places = {member, servers.place("second"), servers.place("third")};
        List<KeyspaceServer> members = new ArrayList<>();
        for (Place place : places) {
            members.add(servers.start(place, SecureServers.initialCluster(places)));
        }
        Servers.awaitCounted(members.toArray(KeyspaceServer[]::new));
        ProxyServer running = startProxy("on", places);
        Eventually.await(
                "all endpoints",
                () -> servers.get(proxy.clientUrl() + "/v2/config/local/proxy")
                                .body()
                                .split("http:", -1)
                                .length
                        == 4);

        long first;
        try (V3Channel.Call watch = client.open(WATCH)) {
            first = next(watch, WatchResponse.class).getHeader().getMemberId();
            String name = servers.members(member).stream()
                    .filter(each -> each.id() == first)
                    .findAny()
                    .orElseThrow()
                    .name();
            members.get(List.of("m", "second", "third").indexOf(name)).close();
            assertEquals("UNAVAILABLE", end(watch).code());
        }
        try (V3Channel.Call watch = client.open(WATCH)) {
            assertNotEquals(first, next(watch, WatchResponse.class).getHeader().getMemberId());
            running.close();
            assertEquals("UNAVAILABLE", end(watch).code());
        }
    }

    @Test
    void gatewayCallsGoToAVoterRatherThanALearner() throws Exception {
        servers.start(member);
        Place learner = servers.place("learner");
        String order = "{\"peerURLs\":[\"" + learner.peerUrl() + "\"],\"isLearner\":true}";
        Eventually.await(
                "the learner's addition",
                LIMIT,
                () -> servers.send("POST", member, "/v3/cluster/member/add", "application/json", order)
                        .body(),
                body -> body.contains(learner.peerUrl()) || body.contains("already exists"));
        // With many URLs, a random choice is almost always the learner.
        List<String> urls = IntStream.range(1, 20)
                .mapToObj(i -> "http://127.0.0." + i + ":" + learner.client())
                .toList();
        servers.start(
                learner,
                SecureServers.initialCluster(member, learner),
                "--initial-cluster-state=existing",
                "--listen-client-urls=" + String.join(",", urls),
                "--advertise-client-urls=" + String.join(",", urls));
        startProxy("on", member);
        Eventually.await(
                "the learner's URLs",
                LIMIT,
                () -> servers.get(proxy.clientUrl() + "/v2/config/local/proxy").body(),
                body -> body.contains(urls.getLast()));

        String put = "{\"key\":\"YQ==\"}";
        String response = servers.send("POST", proxy, "/v3/kv/put", "application/json", put)
                .body();
        assertTrue(response.contains("revision"), response);
        try (var socket = new GatewaySocket(proxy.clientUrl() + "/v3/watch")) {
            response = socket.ask(JSON_WATCH);
            assertTrue(response.contains("\"created\":true"), response);
        }
    }

    @Test
    void endpointThatLeadsBackIsNotFollowed() throws Exception {
        servers.start(member, "--advertise-client-urls=" + proxy.clientUrl());
        servers.startProxy(proxy, "--proxy=on", "--initial-cluster=" + member.listed());
        Eventually.await(
                "the loop's report",
                LIMIT,
                () -> client.call(StatusRequest.getDefaultInstance()).get().toString(),
                reply -> reply.matches(".*UNAVAILABLE.*has forwarded the request already.*"));
        Eventually.await("the WebSocket's refusal", () -> {
            try (var socket = new GatewaySocket(proxy.clientUrl() + "/v3/watch")) {
                return socket.status() == 502;
            }
        });
    }

    // etcdctl then uses the v2 API alone, as it does at such a member.
    @Test
    void memberWithoutHttp2IsReportedAsLackingV3() throws Exception {
        try (ServerSocket old = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> {
                while (!old.isClosed()) {
                    try (Socket socket = old.accept()) {
                        socket.getOutputStream()
                                .write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                    } catch (IOException _) {
                        // The proxy has hung up, or the test has ended.
                    }
                }
            });
            servers.start(member, "--advertise-client-urls=http://127.0.0.1:" + old.getLocalPort());
            servers.startProxy(proxy, "--proxy=on", "--initial-cluster=" + member.listed());
            Eventually.await(
                    "the refusal",
                    LIMIT,
                    () -> client.call(StatusRequest.getDefaultInstance()).get().toString(),
                    reply -> reply.matches(".*UNIMPLEMENTED.*the response is not HTTP/2.*"));
        }
    }

    @Test
    void webSocketsHaveTheRulesOfAMember() throws Exception {
        KeyspaceServer running = servers.start(member);
        startProxy("on", member);
        String url = proxy.clientUrl() + "/v3/";
        String value = Base64.getEncoder().encodeToString(new byte[300_000]);
        try (var watch = new GatewaySocket(
                HttpClient.newHttpClient(), url + "watch", options -> options.header("Origin", proxy.clientUrl())
                        .subprotocols("Bearer", "token"))) {
            assertEquals("Bearer", watch.protocol());
            assertTrue(watch.ask(JSON_WATCH).contains("\"created\":true"));
            try (var put = new GatewaySocket(url + "kv/put")) {
                assertTrue(put.ask("{\"key\":\"YQ==\",\"value\":\"" + value + "\"}")
                        .contains("revision"));
                assertEquals(GatewaySocket.END, put.next());
            }
            assertTrue(watch.next().contains(value));
            assertTrue(watch.ask("{\"cancel_request\":{}}").contains("\"canceled\":true"));

            // The member may end the call in order before the proxy has closed its connection.
            for (int i = 0; i < 30; i++) {
                try (var deep = new GatewaySocket(url + "kv/put")) {
                    String refusal = deep.ask("[".repeat(2000));
                    assertTrue(refusal.contains("\"code\":3"), refusal);
                }
            }
            try (var foreign = new GatewaySocket(
                    HttpClient.newHttpClient(),
                    url + "watch",
                    options -> options.header("Origin", "http://a.example"))) {
                assertEquals(403, foreign.status());
            }
            running.close();
            assertTrue(watch.next().contains("\"grpc_code\":14"));
            assertEquals(GatewaySocket.END, watch.next());
        }
        Eventually.await("the end of the calls", () -> used("grpc-call-bytes") == 0);
    }

    private ProxyServer startProxy(String mode, Place... members) throws Exception {
        ProxyServer running = servers.startProxy(proxy, "--proxy=" + mode, SecureServers.initialCluster(members));
        Eventually.await(
                "a read through the proxy",
                LIMIT,
                () -> client.call(RangeRequest.newBuilder().setKey(KEY).build()).get(),
                Reply.Response.class::isInstance);
        return running;
    }

    /// The text of a call's status, or nothing once it has a response.
    private CompletableFuture<String> outcome(String method) {
        var empty = ProtoLiteUtils.marshaller(Empty.getDefaultInstance());
        ClientCall<Empty, Empty> call = channel.newCall(
                MethodDescriptor.newBuilder(empty, empty)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method)
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
        var outcome = new CompletableFuture<String>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Empty message) {
                        outcome.complete("");
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(String.valueOf(status.getDescription()));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(Empty.getDefaultInstance());
        call.halfClose();
        return outcome;
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private void put(ByteString value) {
        var _ = kv().put(PutRequest.newBuilder().setKey(KEY).setValue(value).build());
    }

    private long grant() {
        return LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build())
                .getID();
    }

    private double used(String limit) throws Exception {
        Matcher line = Pattern.compile("muster_limit_used\\{limit=\"" + limit + "\"} (\\S+)")
                .matcher(servers.get(proxy.clientUrl() + "/metrics").body());
        assertTrue(line.find(), limit);
        return Double.parseDouble(line.group(1));
    }

    static <A> A next(V3Channel.Call call, Class<A> type) throws InterruptedException {
        Reply reply = call.next(LIMIT).orElseThrow();
        return type.cast(
                assertInstanceOf(Reply.Response.class, reply, reply::toString).message());
    }

    static Reply.Status end(V3Channel.Call call) throws InterruptedException {
        return assertInstanceOf(Reply.Status.class, call.next(LIMIT).orElseThrow());
    }
}
