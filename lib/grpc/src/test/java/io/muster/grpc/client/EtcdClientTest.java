package io.muster.grpc.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.grpc.Code;
import io.muster.grpc.GrpcReply;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The calls without a retry policy, against two members that fail as a script says.
class EtcdClientTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final EtcdAccess.Login USER = new EtcdAccess.Login("root", "secret");
    private static final RangeRequest RANGE = RangeRequest.getDefaultInstance();
    private static final PutRequest PUT = PutRequest.getDefaultInstance();
    private static final Status DOWN = Status.UNAVAILABLE.withDescription("down");
    private static final Status BAD_TOKEN = Status.UNAUTHENTICATED.withDescription("bad token");

    private final Queue<Status> script = new ConcurrentLinkedQueue<>();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<URI> urls = new ArrayList<>();
    private final List<Server> members = List.of(start("a"), start("b"));

    private Duration headStart = TIMEOUT;
    private Duration timeout = TIMEOUT;

    EtcdClientTest() throws IOException {}

    @AfterEach
    void stop() {
        members.forEach(Server::shutdownNow);
    }

    @Test
    void readTriesEachMemberOnce() {
        try (EtcdClient client = client(null, DOWN, DOWN)) {
            assertEquals(
                    GrpcReply.refuse(Code.UNAVAILABLE, "no answer from " + urls.get(1) + ": down"),
                    client.range(RANGE).join());
            assertEquals(List.of("range a", "range b"), calls);
        }
    }

    @Test
    void timeoutIsNotRepeated() {
        try (EtcdClient client = client(null, Status.DEADLINE_EXCEEDED.withDescription("late"))) {
            assertEquals(
                    GrpcReply.refuse(Code.DEADLINE_EXCEEDED, "late"),
                    client.range(RANGE).join());
        }
    }

    @Test
    void sentWriteIsNotRepeatedButTheNextGoesElsewhere() {
        try (EtcdClient client = client(null, DOWN)) {
            assertEquals(
                    GrpcReply.refuse(Code.UNAVAILABLE, "no answer from " + urls.get(0) + ": down"),
                    client.put(PUT).join());
            var _ = client.put(PUT).join();

            assertEquals(List.of("put a", "put b"), calls);
        }
    }

    @Test
    void writeSkipsAnUnreachableMember() throws InterruptedException {
        members.getFirst().shutdownNow().awaitTermination();
        try (EtcdClient client = client(null)) {
            var _ = client.put(PUT).join();

            assertEquals(List.of("put b"), calls);
        }
    }

    @Test
    void hungMemberIsOvertakenButNotByOneThatHasFailed() throws IOException {
        try (var hung = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            urls.set(0, URI.create("http://127.0.0.1:" + hung.getLocalPort()));
            urls.add(urls.getFirst());
            headStart = Duration.ZERO;
            timeout = Duration.ofSeconds(5);
            try (EtcdClient client = client(null, DOWN)) {
                var reply = client.range(RANGE).join();

                assertEquals(
                        GrpcReply.refuse(Code.UNAVAILABLE, "no answer from " + urls.getFirst() + ": i/o timeout"),
                        reply);
                assertEquals(List.of("range b"), calls);
            }
        }
    }

    @Test
    void onlyACachedTokenIsRenewedAndOnlyOnce() {
        var rejected = GrpcReply.refuse(Code.UNAUTHENTICATED, "bad token");
        try (EtcdClient client = client(USER, Status.OK, BAD_TOKEN, BAD_TOKEN, Status.OK, BAD_TOKEN)) {
            assertEquals(rejected, client.put(PUT).join());
            assertEquals(List.of("login a", "put a"), calls);

            assertEquals(rejected, client.put(PUT).join());
            assertEquals(List.of("login a", "put a", "put a", "login a", "put a"), calls);
        }
    }

    @Test
    void loginFailsOverAndMayFindAuthenticationDisabled() {
        Status disabled = Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled");
        try (EtcdClient client = client(USER, DOWN, disabled)) {
            var _ = client.put(PUT).join();
            var _ = client.put(PUT).join();

            assertEquals(List.of("login a", "login b", "put b", "put b"), calls);
        }
    }

    private EtcdClient client(EtcdAccess.@Nullable Login login, Status... results) {
        script.addAll(List.of(results));
        return new EtcdClient(
                new EtcdAccess(
                        urls,
                        () -> {
                            throw new AssertionError("no member uses TLS");
                        },
                        login,
                        new EtcdAccess.Limits(TIMEOUT, timeout, TIMEOUT, TIMEOUT)),
                headStart);
    }

    private Server start(String name) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
                        respond("range " + name, RangeResponse.getDefaultInstance(), responses);
                    }

                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
                        respond("put " + name, PutResponse.getDefaultInstance(), responses);
                    }
                })
                .addService(new AuthGrpc.AuthImplBase() {
                    @Override
                    public void authenticate(
                            AuthenticateRequest request, StreamObserver<AuthenticateResponse> responses) {
                        respond(
                                "login " + name,
                                AuthenticateResponse.newBuilder().setToken("t").build(),
                                responses);
                    }
                })
                .build()
                .start();
        urls.add(URI.create("http://127.0.0.1:" + server.getPort()));
        return server;
    }

    private <A> void respond(String call, A response, StreamObserver<A> responses) {
        calls.add(call);
        Status status = script.poll();
        if (status == null || status.isOk()) {
            responses.onNext(response);
            responses.onCompleted();
        } else {
            responses.onError(status.asException());
        }
    }
}
