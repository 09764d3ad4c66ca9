package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.muster.grpc.v3.AuthGrpc;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.KVGrpc;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.testing.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What v3 commands repeat, against a member that fails as a script says.
class V3RetriesTest {
    private static final Map<String, Status> RESULTS = Map.of(
            "ok", Status.OK,
            "down", Status.UNAVAILABLE.withDescription("down"),
            "late", Status.DEADLINE_EXCEEDED,
            "leaderless", Status.UNAVAILABLE.withDescription("etcdserver: no leader"),
            "learner", Status.UNAVAILABLE.withDescription("etcdserver: rpc not supported for learner"),
            "token", Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token"),
            "disabled", Status.FAILED_PRECONDITION.withDescription("etcdserver: authentication is not enabled"),
            "password", Status.INVALID_ARGUMENT.withDescription("etcdserver: authentication failed"));

    private final Queue<String> script = new ConcurrentLinkedQueue<>();
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

    @ParameterizedTest
    @CsvSource({
        "get k, down late down, range range range range, 0",
        "put k v, down, put, 1",
        "put k v, leaderless leaderless, put put put, 0",
        "put k v, learner, put, 1",
        "put k v --user u:p, ok token, login put login put, 0",
        "put k v --user u:p, ok token ok token, login put login put, 1",
        "put k v --user u:p, down disabled, login login put, 0",
        "put k v --user u:p, password, login, 2",
    })
    void repeatsOnlyWhatIsSafe(String line, String results, String expectedCalls, int exitCode) throws IOException {
        script.addAll(List.of(results.split(" ")));
        Server member = start();
        try {
            String options = " --dial-timeout 1m --command-timeout 1m --endpoints 127.0.0.1:" + member.getPort();
            CommandLine result = CommandLine.run(Map.of("ETCDCTL_API", "3"), "", List.of((line + options).split(" ")));

            assertEquals(expectedCalls, String.join(" ", calls));
            assertEquals(exitCode, result.exitCode(), result.err());
        } finally {
            member.shutdownNow();
        }
    }

    @Test
    void commandTimeoutEndsTheWaitForARefusedConnection() throws Exception {
        String line = "get k --dial-timeout 1h --command-timeout 100ms --endpoints 127.0.0.1:" + Ports.free();
        try (var command = new BackgroundCommand(Map.of(), line)) {
            assertEquals(1, command.end().exitCode());
        }
    }

    private Server start() throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
                        respond("range", RangeResponse.getDefaultInstance(), responses);
                    }

                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
                        respond("put", PutResponse.getDefaultInstance(), responses);
                    }
                })
                .addService(new AuthGrpc.AuthImplBase() {
                    @Override
                    public void authenticate(
                            AuthenticateRequest request, StreamObserver<AuthenticateResponse> responses) {
                        respond(
                                "login",
                                AuthenticateResponse.newBuilder().setToken("t").build(),
                                responses);
                    }
                })
                .build()
                .start();
    }

    private <A> void respond(String call, A response, StreamObserver<A> responses) {
        calls.add(call);
        Status status = script.isEmpty() ? Status.OK : RESULTS.getOrDefault(script.remove(), Status.UNKNOWN);
        if (status.isOk()) {
            responses.onNext(response);
            responses.onCompleted();
        } else {
            responses.onError(status.asException());
        }
    }
}
