package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.WatchCancelRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchProgressRequest;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The registry by gRPC, through the service's port: what is answered, and what is refused with which words.
@Tag("integration")
class V3ApiTest {
    private static final int PATIENCE_SECONDS = 20;
    private static final String REGISTRY = "/_etcd/registry/";

    private static LocalService service;
    private static V3Keys keys;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        service = LocalService.start("--data-dir", directory.toString());
        keys = V3Keys.of(service.server().port());
    }

    @AfterAll
    static void stop() {
        keys.close();
        service.close();
    }

    @Test
    void oneTokenIsSeenByBothApis() throws Exception {
        String token = newToken(2);

        keys.put(REGISTRY + token + "/members/a1", "n1=http://10.0.0.1:2380");
        service.send("PUT", "/" + token + "/a2", "value=n2=http://10.0.0.2:2380");

        assertEquals(
                "2",
                keys.get(REGISTRY + token + "/_config/size")
                        .getKvs(0)
                        .getValue()
                        .toStringUtf8());
        RangeResponse members = keys.stub().range(membersOf(token).build());
        assertEquals(List.of("/members/a1", "/members/a2"), names(token, members));
        assertEquals(2, members.getCount());
        String listing = service.get("/" + token).body();
        for (KeyValue member : members.getKvsList()) {
            assertTrue(listing.contains("\"createdIndex\":" + member.getCreateRevision()), listing);
            assertTrue(listing.contains(member.getValue().toStringUtf8()), listing);
        }
    }

    @Test
    void rangeAnswersAsAsked() throws Exception {
        String token = newToken(3);
        for (int i = 3; i >= 1; i--) {
            keys.put(REGISTRY + token + "/members/a" + i, "n" + i + "=http://10.0.0." + i + ":2380");
        }

        RangeResponse newest = keys.stub()
                .range(membersOf(token)
                        .setSortTarget(SortTarget.CREATE)
                        .setSortOrder(SortOrder.DESCEND)
                        .setLimit(2)
                        .setKeysOnly(true)
                        .build());
        assertEquals(List.of("/members/a1", "/members/a2"), names(token, newest));
        assertTrue(newest.getMore());
        assertEquals(3, newest.getCount());
        assertTrue(newest.getKvs(0).getValue().isEmpty());

        RangeResponse count =
                keys.stub().range(membersOf(token).setCountOnly(true).build());
        assertEquals(3, count.getCount());
        assertEquals(0, count.getKvsCount());

        // all keys of a token
        RangeResponse all = keys.stub()
                .range(RangeRequest.newBuilder()
                        .setKey(utf8(REGISTRY + token + "/"))
                        .setRangeEnd(utf8(REGISTRY + token + "0"))
                        .build());
        assertEquals(4, all.getKvsCount());
    }

    @Test
    void secretTokenIsReadByItsSecondNameAndChangedByItsFirst() throws Exception {
        List<String> names = service.get("/new?size=1&secret=true")
                .body()
                .lines()
                .map(V3ApiTest::name)
                .toList();
        String member = "/members/a1";
        String value = "n1=http://10.0.0.1:2380";

        Status refused = refusal(() -> keys.put(REGISTRY + names.getLast() + member, value));
        assertEquals(Status.Code.PERMISSION_DENIED, refused.getCode());
        assertTrue(String.valueOf(refused.getDescription()).contains("can only read"), refused.toString());

        keys.put(REGISTRY + names.getFirst() + member, value);
        for (String name : names) {
            assertEquals(
                    REGISTRY + name + member,
                    keys.get(REGISTRY + name + member).getKvs(0).getKey().toStringUtf8());
        }
    }

    @Test
    void whatWouldBreakABootstrapIsRefused() throws Exception {
        String token = newToken(3);
        String members = REGISTRY + token + "/members/";
        keys.put(members + "a1", "n1=http://10.0.0.1:2380");

        assertRefused(
                Status.Code.INVALID_ARGUMENT,
                "'http://10.0.0.2:2380' names no member",
                members + "a2",
                "http://10.0.0.2:2380");
        assertRefused(Status.Code.INVALID_ARGUMENT, "the name n1 is taken", members + "a2", "n1=http://10.0.0.2:2380");
        assertRefused(
                Status.Code.FAILED_PRECONDITION, members + "a1 is 'n1=", members + "a1", "n1=http://10.0.0.9:2380");
        assertRefused(
                Status.Code.FAILED_PRECONDITION, "is '3' and cannot change", REGISTRY + token + "/_config/size", "5");
        assertRefused(
                Status.Code.PERMISSION_DENIED,
                "a member to " + members + "ID",
                REGISTRY + token + "/a2",
                "n2=http://10.0.0.2:2380");
        assertRefused(Status.Code.PERMISSION_DENIED, "the key foo cannot be put here", "foo", "bar");
        assertRefused(
                Status.Code.NOT_FOUND,
                "the token unknown is unknown or has expired",
                REGISTRY + "unknown/members/a1",
                "n1=http://10.0.0.1:2380");
        for (String size : List.of("three", "0", "101", "")) {
            assertRefused(Status.Code.INVALID_ARGUMENT, "", REGISTRY + "own/_config/size", size);
        }
        assertEquals(0, keys.get(REGISTRY + "own/_config/size").getCount());
        assertEquals(
                List.of("/members/a1"),
                names(token, keys.stub().range(membersOf(token).build())));
    }

    @Test
    void tokensCannotBeListed() {
        for (String key : List.of("/", "/_etcd/registry", "/_etcd/registry/")) {
            RangeRequest all = RangeRequest.newBuilder()
                    .setKey(utf8(key))
                    .setRangeEnd(ByteString.copyFrom(new byte[1]))
                    .build();
            Status refused = refusal(() -> keys.stub().range(all));
            assertEquals(Status.Code.PERMISSION_DENIED, refused.getCode(), key);
        }
        // which is what `etcdctl endpoint health` reads
        assertEquals(0, keys.get("health").getCount());
    }

    @Test
    void everythingElseIsRefusedWithWhatThisIs() {
        Status login = refusal(() -> AuthGrpc.newBlockingStub(keys.channel())
                .authenticate(AuthenticateRequest.newBuilder().setName("root").build()));
        assertEquals("etcdserver: authentication is not enabled", login.getDescription());
        assertEquals(Status.Code.FAILED_PRECONDITION, login.getCode());

        MethodDescriptor<RangeRequest, RangeResponse> grant = KVGrpc.getRangeMethod().toBuilder()
                .setFullMethodName("etcdserverpb.Lease/LeaseGrant")
                .build();
        Status unknown = refusal(() -> ClientCalls.blockingUnaryCall(
                keys.channel(), grant, CallOptions.DEFAULT, RangeRequest.getDefaultInstance()));
        assertEquals(Status.Code.UNIMPLEMENTED, unknown.getCode());
        assertTrue(
                String.valueOf(unknown.getDescription()).contains("this is a discovery service"), unknown.toString());
    }

    @Test
    void watchesShareACallAndEndOneByOne() throws Exception {
        String one = newToken(2);
        String two = newToken(2);
        keys.put(REGISTRY + one + "/members/a1", "n1=http://10.0.0.1:2380");
        long revision = keys.stub().range(membersOf(one).build()).getHeader().getRevision();
        try (V3Watch watch = V3Watch.on(keys.channel())) {
            watch.send(create(one, revision));
            watch.send(create(two, 0));
            for (int id = 0; id < 2; id++) {
                WatchResponse begun = watch.next(PATIENCE_SECONDS);
                if (begun.getEventsCount() > 0) {
                    assertEquals("/members/a1", name(one, begun.getEvents(0)));
                    begun = watch.next(PATIENCE_SECONDS);
                }
                assertTrue(begun.getCreated());
                assertEquals(id, begun.getWatchId());
            }
            keys.put(REGISTRY + two + "/members/b1", "n1=http://10.0.0.1:2380");
            WatchResponse next = watch.next(PATIENCE_SECONDS);
            if (next.getWatchId() == 0) {
                next = watch.next(PATIENCE_SECONDS);
            }
            assertEquals("/members/b1", name(two, next.getEvents(0)));

            watch.send(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(1))
                    .build());
            assertTrue(watch.next(PATIENCE_SECONDS).getCanceled());
            watch.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            assertEquals(-1, watch.next(PATIENCE_SECONDS).getWatchId());

            keys.put(REGISTRY + two + "/members/b2", "n2=http://10.0.0.2:2380");
            keys.put(REGISTRY + one + "/members/a2", "n2=http://10.0.0.2:2380");
            assertEquals("/members/a2", name(one, watch.next(PATIENCE_SECONDS).getEvents(0)));
        }
    }

    /// Nobody who waits hears of them, and the port goes on.
    @Test
    void brokenClientsHarmNobody() throws Exception {
        String token = newToken(2);
        try (V3Watch waiting = V3Watch.on(keys.channel());
                Socket silent = new Socket(
                        InetAddress.getLoopbackAddress(), service.server().port());
                Socket talking = new Socket(
                        InetAddress.getLoopbackAddress(), service.server().port())) {
            waiting.send(create(token, 0));
            assertTrue(waiting.next(PATIENCE_SECONDS).getCreated());
            silent.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            talking.getOutputStream()
                    .write("PRI * HTTP/2.0\r\n\r\nGET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            talking.setSoTimeout(PATIENCE_SECONDS * 1_000);
            talking.getInputStream().readAllBytes(); // until the server closes it

            keys.put(REGISTRY + token + "/members/a1", "n1=http://10.0.0.1:2380");

            assertEquals(
                    "/members/a1", name(token, waiting.next(PATIENCE_SECONDS).getEvents(0)));
            assertEquals(200, service.get("/health").statusCode());
        }
    }

    @Test
    void floodOfPingsEndsItsConnection() throws Exception {
        try (Socket client =
                new Socket(InetAddress.getLoopbackAddress(), service.server().port())) {
            client.setSoTimeout(PATIENCE_SECONDS * 1_000);
            ByteArrayOutputStream flood = new ByteArrayOutputStream();
            flood.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            flood.writeBytes(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0}); // no settings
            for (int i = 0; i < 10; i++) {
                flood.writeBytes(new byte[] {0, 0, 8, 6, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0});
            }
            client.getOutputStream().write(flood.toByteArray());

            String answer = new String(client.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(answer.contains("too_many_pings"), answer);
        }
    }

    @Test
    void messageBeyondTheLimitIsRefused() {
        PutRequest large = PutRequest.newBuilder()
                .setKey(utf8(REGISTRY + "x/members/a1"))
                .setValue(ByteString.copyFrom(new byte[100_000]))
                .build();
        assertEquals(
                Status.Code.RESOURCE_EXHAUSTED,
                refusal(() -> keys.stub().put(large)).getCode());
    }

    private static void assertRefused(Status.Code code, String words, String key, String value) {
        Status refused = refusal(() -> keys.put(key, value));
        assertEquals(code, refused.getCode(), refused.toString());
        assertTrue(String.valueOf(refused.getDescription()).contains(words), refused.toString());
    }

    private static Status refusal(org.junit.jupiter.api.function.Executable call) {
        return assertThrows(StatusRuntimeException.class, call).getStatus();
    }

    private static RangeRequest.Builder membersOf(String token) {
        return RangeRequest.newBuilder()
                .setKey(utf8(REGISTRY + token + "/members"))
                .setRangeEnd(utf8(REGISTRY + token + "/membert"));
    }

    private static WatchRequest create(String token, long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(utf8(REGISTRY + token + "/members"))
                        .setRangeEnd(utf8(REGISTRY + token + "/membert"))
                        .setStartRevision(revision))
                .build();
    }

    private static List<String> names(String token, RangeResponse found) {
        return found.getKvsList().stream()
                .map(kv -> kv.getKey().toStringUtf8().substring((REGISTRY + token).length()))
                .toList();
    }

    private static String name(String token, Event event) {
        return event.getKv().getKey().toStringUtf8().substring((REGISTRY + token).length());
    }

    private static String newToken(int size) throws Exception {
        return name(service.newToken(size));
    }

    private static String name(String url) {
        return url.substring(url.lastIndexOf('/') + 1);
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
