package io.muster.api.v3.port;

import com.google.protobuf.Message;
import io.muster.api.v2.LocalServer;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.call.V3Requests;
import io.muster.api.v3.call.V3Responses;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.CampaignResponse;
import io.muster.grpc.v3.LeaderRequest;
import io.muster.grpc.v3.LeaderResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.http.tls.ServerTls;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.mvcc.Inspector;
import io.muster.mvcc.api.Result;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A real client port whose v3 calls the test serves itself.
public final class ScriptedPort implements V3Dispatcher, AutoCloseable {
    public static final int TIMEOUT_SECONDS = 60;

    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    private final BlockingQueue<Served> streams = new LinkedBlockingQueue<>();
    private final LocalServer server;

    /// A unary call that waits for the test.
    public record Call(Message request, V3Client client, CompletableFuture<Result<V3Reply<?>>> result) {
        public void respond(Message response) {
            result.complete(Result.of(V3Reply.of(response)));
        }
    }

    /// A stream. Its next request arrives only after the test has taken this one.
    public record Served(V3Responses<Message> responses, V3Client client, BlockingQueue<Received> received) {
        record Received(Optional<Message> request, CompletableFuture<Void> taken) {}

        /// Empty after the last request.
        public Optional<Message> next() throws InterruptedException {
            Received next = poll(received);
            next.taken().complete(null);
            return next.request();
        }
    }

    public ScriptedPort(@Nullable ServerTls tls, String... flags) throws Exception {
        ServerConfig config = ServerConfig.parse(List.of(flags), Map.of());
        server = LocalServer.start(config.clients(), new V3Port.Source(config.v3(), () -> this), tls);
    }

    public static <T> T poll(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "nothing arrived");
    }

    public static void awaitEnd(V3Client client) throws Exception {
        client.ended().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    public URI uri(String path) {
        return server.uri(path);
    }

    public Call nextCall() throws InterruptedException {
        return poll(calls);
    }

    public Served nextStream() throws InterruptedException {
        return poll(streams);
    }

    /// Waits for a line of `/metrics`.
    public void awaitMetric(String line) {
        Eventually.await(line, () -> {
            try (InputStream metrics = uri("/metrics").toURL().openStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("\n" + line + "\n");
            }
        });
    }

    /// The present use of a budget.
    public double used(String limit) throws IOException {
        String prefix = "muster_limit_used{limit=\"" + limit + "\"} ";
        try (InputStream metrics = uri("/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                    .sum();
        }
    }

    /// Waits until this many requests wait for memory.
    public void awaitWaiting(int requests) {
        awaitMetric("muster_limit_waiting{limit=\"v3-body-bytes\"} " + requests);
    }

    public void awaitEmptyBudgets() {
        for (String limit : List.of(
                "grpc-call-bytes",
                "arriving-request-bytes",
                "v3-body-bytes",
                "waiting-input-bytes",
                "response-bytes",
                "large-response-bytes")) {
            awaitMetric("muster_limit_used{limit=\"" + limit + "\"} 0");
        }
    }

    @Override
    public <A> CompletableFuture<Result<A>> inspect(V3Client client, Function<Inspector, Result<A>> query) {
        throw new UnsupportedOperationException("this member has no console");
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                unary("Range", RangeRequest.getDefaultInstance(), RangeResponse.getDefaultInstance()),
                unary("Put", PutRequest.getDefaultInstance(), PutResponse.getDefaultInstance()),
                unary("Txn", TxnRequest.getDefaultInstance(), TxnResponse.getDefaultInstance()),
                V3Method.unary(
                        "v3electionpb.Election/Campaign",
                        CampaignRequest.getDefaultInstance(),
                        CampaignResponse.getDefaultInstance(),
                        Requires.NOTHING,
                        (_, _) -> {
                            throw new AssertionError("the transport must call the dispatcher");
                        }),
                streaming(
                        "etcdserverpb.Watch/Watch",
                        WatchRequest.getDefaultInstance(),
                        WatchResponse.getDefaultInstance()),
                streaming(
                        "v3electionpb.Election/Observe",
                        LeaderRequest.getDefaultInstance(),
                        LeaderResponse.getDefaultInstance()));
    }

    @Override
    @SuppressWarnings("unchecked") // the test responds with the method's type
    public <Q extends Message, A extends Message> CompletableFuture<Result<V3Reply<A>>> call(
            V3Method.Unary<Q, A> method, Q request, V3Client client) {
        Call call = new Call(request, client, new CompletableFuture<>());
        calls.add(call);
        return call.result().thenApply(result -> result.map(reply -> (V3Reply<A>) reply));
    }

    @Override
    @SuppressWarnings("unchecked") // the test responds with the method's type
    public <Q extends Message, A extends Message> V3Requests<Q> open(
            V3Method.Streaming<Q, A> method, V3Responses<A> responses, V3Client client) {
        Served served = new Served((V3Responses<Message>) responses, client, new LinkedBlockingQueue<>());
        streams.add(served);
        return new V3Requests<>() {
            @Override
            public CompletionStage<Void> take(Q message) {
                CompletableFuture<Void> taken = new CompletableFuture<>();
                served.received().add(new Served.Received(Optional.of(message), taken));
                return taken;
            }

            @Override
            public void halfClosed() {
                served.received().add(new Served.Received(Optional.empty(), new CompletableFuture<>()));
            }
        };
    }

    @Override
    public void close() {
        server.close();
    }

    private static V3Method<?, ?> unary(String name, Message request, Message response) {
        return V3Method.unary("etcdserverpb.KV/" + name, request, response, Requires.NOTHING, (_, _) -> {
            throw new AssertionError("the transport must call the dispatcher");
        });
    }

    private static V3Method<?, ?> streaming(String name, Message request, Message response) {
        return new V3Method.Streaming<>(name, request, response, Requires.NOTHING, (_, _) -> {
            throw new AssertionError("the transport must call the dispatcher");
        });
    }
}
