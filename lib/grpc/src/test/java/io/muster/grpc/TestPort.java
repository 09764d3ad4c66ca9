package io.muster.grpc;

import com.google.protobuf.BytesValue;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Budget;
import io.muster.common.admission.RequestStages;
import io.muster.common.net.RequestStream;
import io.muster.keyspace.fixture.TestAuthority;
import io.muster.testing.Eventually;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.AbstractConnectionFactory;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/// A [GrpcPort] behind a Jetty connector on a free loopback port. It admits every call, and hands the server's side
/// of each stream to the test.
final class TestPort implements AutoCloseable {
    static final Method<BytesValue, BytesValue> STREAM = method("Stream");
    static final Method<BytesValue, BytesValue> ECHO = method("Echo");
    static final Method<BytesValue, BytesValue> LOCK = method("Lock");
    static final int TIMEOUT_SECONDS = 60;

    // Small, so that a burst fills the socket.
    static final int SOCKET_BYTES = 32 << 10;

    private final Server jetty = new Server();
    private final BlockingQueue<Served> streams = new LinkedBlockingQueue<>();
    private final GrpcPort.Limits limits;
    private final Budget arrivingBytes;
    private final Budget requestBytes;
    private final GrpcPort grpc;
    private final ServerConnector connector;

    /// The server's side of a stream. It reads the next message when the test has taken this one.
    record Served(Stream.Answers<BytesValue> responses, BlockingQueue<Received> received)
            implements Stream<BytesValue> {
        record Received(BytesValue message, CompletableFuture<Boolean> taken) {}

        BytesValue next() throws InterruptedException {
            Received next = poll(received);
            next.taken().complete(true);
            return next.message();
        }

        @Override
        public CompletionStage<Void> take(BytesValue message) {
            Received next = new Received(message, new CompletableFuture<>());
            received.add(next);
            return next.taken().thenRun(() -> {});
        }

        @Override
        public void close() {
            received.forEach(next -> next.taken().cancel(false));
        }
    }

    /// @param identity the server's certificate; null for no TLS
    TestPort(long budgetBytes, Duration timeout, TestAuthority.@Nullable Identity identity) throws Exception {
        this(budgetBytes, timeout, identity, ClientPolicy.STRICT);
    }

    TestPort(long budgetBytes, Duration timeout, TestAuthority.@Nullable Identity identity, ClientPolicy policy)
            throws Exception {
        this(budgetBytes, timeout, identity, policy, 1000);
    }

    /// @param calls see [GrpcPort.Limits#calls]
    TestPort(
            long budgetBytes,
            Duration timeout,
            TestAuthority.@Nullable Identity identity,
            ClientPolicy policy,
            int calls)
            throws Exception {
        Budget responseBytes = new Budget("responses", budgetBytes);
        Budget bodyBytes = new Budget("bodies", budgetBytes);
        arrivingBytes = new Budget("arrivals", 4 * budgetBytes);
        requestBytes = policy.strict() ? bodyBytes : new Budget("requests", budgetBytes);
        limits = new GrpcPort.Limits(
                8 << 10,
                1 << 20,
                calls,
                new Budget("calls", budgetBytes),
                bodyBytes,
                policy.strict()
                        ? RequestStages.strict(requestBytes)
                        : RequestStages.waiting(arrivingBytes, requestBytes, requestBytes.most(), timeout),
                responseBytes,
                timeout,
                () -> {},
                policy);
        Services services = new Services("")
                        .single(
                                ECHO,
                                Audience.ANYONE,
                                (request, _) -> CompletableFuture.completedFuture(GrpcReply.of(request)))
                        .stream(STREAM, Audience.ANYONE, (responses, _) -> {
                    Served served = new Served(responses, new LinkedBlockingQueue<>());
                    streams.add(served);
                    return served;
                });
        services.single(LOCK, Audience.ANYONE, (request, caller) -> caller.ended()
                        .thenApply(_ -> GrpcReply.of(request)))
                .declareWaiting(LOCK.name());
        grpc = new GrpcPort(() -> services, limits, (_, _, _) -> new Entrance.Entry.Admitted(_ -> {}));
        connector = new ServerConnector(
                jetty, identity == null ? null : tls(identity), new HttpConnectionFactory(), new Upgrade(grpc));
        connector.setHost(InetAddress.getLoopbackAddress().getHostAddress());
        connector.setAcceptedSendBufferSize(SOCKET_BYTES);
        connector.setIdleTimeout(0);
        jetty.addConnector(connector);
        jetty.start();
    }

    static <T> T poll(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "nothing arrived");
    }

    static void await(String what, Callable<Boolean> condition) {
        Eventually.polling(what, Duration.ofMillis(5)).until(condition);
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), connector.getLocalPort());
    }

    GrpcPort.Limits limits() {
        return limits;
    }

    void drain() {
        grpc.drain();
    }

    Served nextStream() throws InterruptedException {
        return poll(streams);
    }

    boolean waitsForSocket() {
        return connector.getConnectedEndPoints().stream()
                .anyMatch(endPoint ->
                        ((AbstractEndPoint) endPoint).getWriteFlusher().isPending());
    }

    void awaitEmptyBudgets() {
        for (Budget budget :
                List.of(limits.callBytes(), limits.bodyBytes(), arrivingBytes, requestBytes, limits.responseBytes())) {
            await("release of " + budget.refusal(), () -> budget.used() == 0);
        }
    }

    @Override
    public void close() {
        grpc.close();
        LifeCycle.stop(jetty);
    }

    private static Method<BytesValue, BytesValue> method(String name) {
        return new Method<>("test.Transport/" + name, BytesValue.getDefaultInstance(), BytesValue.getDefaultInstance());
    }

    private static SslContextFactory.Server tls(TestAuthority.Identity identity) throws Exception {
        KeyStore keys = KeyStore.getInstance("JKS");
        keys.load(null, null);
        keys.setKeyEntry(
                "server", identity.keys().getPrivate(), "test".toCharArray(), new Certificate[] {identity.certificate()
                });
        SslContextFactory.Server tls = new SslContextFactory.Server() {
            @Override
            public void customize(SSLEngine engine) {
                super.customize(engine);
                engine.setHandshakeApplicationProtocolSelector((_, _) -> "h2");
            }
        };
        tls.setKeyStore(keys);
        tls.setKeyStorePassword("test");
        return tls;
    }

    private static final class Upgrade extends AbstractConnectionFactory implements ConnectionFactory.Upgrading {
        private final GrpcPort grpc;

        Upgrade(GrpcPort grpc) {
            super("h2c");
            this.grpc = grpc;
        }

        @Override
        public Connection newConnection(Connector connector, EndPoint endPoint) {
            return configure(
                    grpc.connect(endPoint, connector.getExecutor(), RequestStream.Server.NONE), connector, endPoint);
        }

        @Override
        public Connection upgradeConnection(
                Connector connector, EndPoint endPoint, MetaData.Request request, HttpFields.Mutable response) {
            return newConnection(connector, endPoint);
        }
    }
}
