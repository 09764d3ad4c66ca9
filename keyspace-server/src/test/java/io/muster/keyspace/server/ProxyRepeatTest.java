package io.muster.keyspace.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.client.V3Channel.Reply;
import io.muster.grpc.v3.HealthCheckRequest;
import io.muster.grpc.v3.HealthCheckResponse;
import io.muster.grpc.v3.HealthCheckResponse.ServingStatus;
import io.muster.grpc.v3.HealthGrpc;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.LeaseGrpc;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.keyspace.server.Servers.Place;
import io.muster.mvcc.api.V3Error;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which member a proxy sends a gRPC call to, and how often. A real member advertises two scripted ones.
@Tag("integration")
class ProxyRepeatTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final AtomicBoolean crashNext = new AtomicBoolean();
    private Servers servers;
    private Scripted one;
    private Scripted other;
    private Place proxy;

    private final class Scripted implements ServerInterceptor {
        final AtomicInteger calls = new AtomicInteger();
        final Server server;
        volatile @Nullable V3Error refusal;
        volatile Metadata metadata = new Metadata();
        volatile boolean hadDeadline;
        volatile boolean stalled;

        Scripted() throws IOException {
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .intercept(this)
                    .addService(new HealthGrpc.HealthImplBase() {
                        @Override
                        public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
                            V3Error error = refusal;
                            if (error == null) {
                                out.onNext(HealthCheckResponse.newBuilder()
                                        .setStatus(stalled ? ServingStatus.NOT_SERVING : ServingStatus.SERVING)
                                        .build());
                                out.onCompleted();
                            } else {
                                out.onError(Status.UNAVAILABLE
                                        .withDescription(error.text())
                                        .asException());
                            }
                        }
                    })
                    .addService(new LeaseGrpc.LeaseImplBase() {
                        @Override
                        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                                StreamObserver<LeaseKeepAliveResponse> out) {
                            calls.incrementAndGet();
                            return new StreamObserver<>() {
                                @Override
                                public void onNext(LeaseKeepAliveRequest request) {
                                    if (!stalled) {
                                        out.onNext(LeaseKeepAliveResponse.getDefaultInstance());
                                    }
                                }

                                @Override
                                public void onError(Throwable fault) {}

                                @Override
                                public void onCompleted() {}
                            };
                        }
                    })
                    .addService(new KVGrpc.KVImplBase() {
                        @Override
                        public void put(PutRequest request, StreamObserver<PutResponse> out) {
                            respond(PutResponse.getDefaultInstance(), out);
                        }

                        @Override
                        public void range(RangeRequest request, StreamObserver<RangeResponse> out) {
                            respond(RangeResponse.getDefaultInstance(), out);
                        }
                    })
                    .build()
                    .start();
        }

        private <A> void respond(A response, StreamObserver<A> out) {
            calls.incrementAndGet();
            hadDeadline = Context.current().getDeadline() != null;
            if (crashNext.getAndSet(false)) {
                server.shutdownNow();
            } else if (stalled) {
                out.onError(Status.UNAVAILABLE.withDescription("timed out").asException());
            } else {
                out.onNext(response);
                out.onCompleted();
            }
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
                metadata = headers;
            }
            return next.startCall(call, headers);
        }

        String url() {
            return "http://127.0.0.1:" + server.getPort();
        }

        String header(String name) {
            return String.valueOf(metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
        }
    }

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        servers = new Servers(root);
        one = new Scripted();
        other = new Scripted();
        Place member = servers.place("m");
        servers.start(member, "--advertise-client-urls=" + one.url() + "," + other.url());
        proxy = servers.place("proxy");
        servers.startProxy(proxy, "--proxy=on", "--initial-cluster=" + member.listed());
        Eventually.await("the endpoints", () -> servers.get(proxy.clientUrl() + "/v2/config/local/proxy")
                .body()
                .contains(one.url()));
    }

    @AfterEach
    void stop() {
        servers.close();
        one.server.shutdownNow();
        other.server.shutdownNow();
    }

    @Test
    void writeWhoseMemberGoesIsNotRepeated() throws Exception {
        try (V3Channel client = V3Channel.plain(proxy.clientUrl(), LIMIT)) {
            crashNext.set(true);
            Reply lost = client.call(PutRequest.getDefaultInstance()).get();
            assertEquals(
                    "UNAVAILABLE", assertInstanceOf(Reply.Status.class, lost).code());
            assertEquals(1, one.calls.get() + other.calls.get());
            assertInstanceOf(
                    Reply.Response.class,
                    client.call(PutRequest.getDefaultInstance()).get());
        }
    }

    @Test
    void readWhoseMemberGoesIsRepeated() throws Exception {
        try (V3Channel client = V3Channel.plain(proxy.clientUrl(), LIMIT)) {
            crashNext.set(true);
            assertInstanceOf(
                    Reply.Response.class,
                    client.call(RangeRequest.getDefaultInstance()).get());
            assertEquals(List.of(1, 1), List.of(one.calls.get(), other.calls.get()));
        }
    }

    @Test
    void stalledMemberIsLeftUnlessThereIsNoOther() throws Exception {
        try (V3Channel client = V3Channel.plain(proxy.clientUrl(), LIMIT)) {
            var put = PutRequest.getDefaultInstance();
            assertInstanceOf(Reply.Response.class, client.call(put).get());
            Scripted first = one.calls.get() == 1 ? one : other;

            first.stalled = true;
            assertInstanceOf(Reply.Status.class, client.call(put).get());
            Eventually.await("the other member", LIMIT, () -> client.call(put).get(), Reply.Response.class::isInstance);

            one.stalled = true;
            other.stalled = true;
            for (int i = 0; i < 2; i++) {
                assertEquals(
                        "timed out",
                        assertInstanceOf(Reply.Status.class, client.call(put).get())
                                .text());
            }
        }
    }

    @Test
    void keepAlivesLeaveAStalledMember() throws Exception {
        var renewal = LeaseKeepAliveRequest.getDefaultInstance();
        try (V3Channel client = V3Channel.plain(proxy.clientUrl(), LIMIT);
                V3Channel.Call first = client.open(renewal)) {
            assertInstanceOf(Reply.Response.class, first.next(LIMIT).orElseThrow());
            (one.calls.get() == 1 ? one : other).stalled = true;

            first.send(renewal);

            Reply.Status end =
                    assertInstanceOf(Reply.Status.class, first.next(LIMIT).orElseThrow());
            assertEquals("UNAVAILABLE proxy: the member does not respond", end.code() + " " + end.text());
            try (V3Channel.Call second = client.open(renewal)) {
                assertInstanceOf(Reply.Response.class, second.next(LIMIT).orElseThrow());
            }
        }
    }

    @Test
    void learnerIsSkippedEvenForAMemberWithoutALeader() throws Exception {
        for (Scripted learner : List.of(one, other)) {
            Scripted voter = learner.equals(one) ? other : one;
            learner.refusal = V3Error.NOT_FOR_LEARNER;
            voter.refusal = V3Error.NO_LEADER;
            try (V3Channel client = V3Channel.plain(proxy.clientUrl(), LIMIT)) {
                var _ = client.call(PutRequest.getDefaultInstance(), new V3Channel.Options("secret", true, LIMIT));
            }
            assertEquals(1, voter.calls.getAndSet(0));
            assertEquals(0, learner.calls.get());
            assertEquals(List.of("secret", "true"), List.of(voter.header("token"), voter.header("hasleader")));
            assertTrue(voter.hadDeadline);
            // Without these, a member and an etcd would take the proxy's certificate for the user's.
            assertTrue(voter.header("via").startsWith("2 muster-"));
            assertEquals("*/*", voter.header("grpcgateway-accept"));
        }
    }
}
