package io.muster.api.v3.port;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.clients.Caller;
import io.muster.api.clients.ClientTracker;
import io.muster.api.v3.call.V3Dispatcher;
import io.muster.api.v3.response.PartMemory;
import io.muster.common.admission.Allowance;
import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.common.admission.MemoryPool;
import io.muster.common.net.RequestStream;
import io.muster.common.os.HeapShare;
import io.muster.grpc.GrpcPort;
import io.muster.host.loop.Scheduler;
import io.muster.http.server.Http2Service;
import io.muster.http.server.PortUsage;
import io.muster.member.v3.V3Settings;
import io.muster.mvcc.api.Result;
import io.muster.traffic.audit.Audit;
import io.muster.traffic.limit.Throttle;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;

/// The v3 side of a member's client port. It loads and starts nothing before its first client, unless
/// clients are expected.
public final class V3Port implements Http2Service, AutoCloseable {
    private final Source source;
    private final ClientTracker clients = new ClientTracker();
    private final MeterRegistry meters;
    private final Object starting = new Object();
    private final AtomicBoolean loading = new AtomicBoolean();
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private volatile @Nullable PortCalls calls;
    private volatile boolean stopping;
    private final Throttle throttle;
    final PortUsage usage;
    final GrpcListener listener;
    private final PartMemory parts;

    // Guarded by this.
    private @Nullable GrpcPort grpc;

    /// The API behind the port.
    ///
    /// @param dispatcher called at the first use, on a thread that may wait
    /// @param expected whether v3 clients are expected, see [#loaded]
    /// @param memory the pool that the port shares with the services
    /// @param audit the audit of the whole port
    public record Source(
            V3Settings settings,
            Supplier<V3Dispatcher> dispatcher,
            BooleanSupplier expected,
            MemoryPool memory,
            Audit audit) {
        public Source(V3Settings settings, Supplier<V3Dispatcher> dispatcher) {
            this(settings, dispatcher, () -> false, MemoryPool.ofProcess(), Audit.OFF);
        }
    }

    /// A port without request limits.
    public V3Port(Source source, PortUsage usage, MeterRegistry meters) {
        this(source, usage, Throttle.NONE, meters);
    }

    public V3Port(Source source, PortUsage usage, Throttle throttle, MeterRegistry meters) {
        this.throttle = throttle;
        this.source = source;
        this.usage = usage;
        this.meters = meters;
        this.listener = new GrpcListener(source.settings(), usage, meters);
        this.parts = new PartMemory(
                PortUsage.share(
                        "large-response-bytes",
                        "large v3 responses",
                        HeapShare.V3_RESPONSE_PARTS,
                        usage.memory.work(1),
                        meters),
                Scheduler.SYSTEM);
    }

    public V3Settings settings() {
        return source.settings();
    }

    /// What enters this port's clients in the inventory, whichever API they use.
    public ClientTracker clients() {
        return clients;
    }

    /// The largest message that reaches the API.
    public int messageBytes() {
        return listener.messageBytes();
    }

    /// See [GrpcListener#jsonBytes].
    public int jsonBytes() {
        return listener.jsonBytes();
    }

    /// The budget for the fixed cost of open calls.
    public Budget callBytes() {
        return listener.callBytes;
    }

    /// The request limits, which v3 shares with the port's other APIs.
    public Throttle throttle() {
        return throttle;
    }

    /// An empty allowance for the responses of one call.
    public Allowance responseMemory(ConnectionShares shares) {
        return new Allowance(shares.of(usage.responseBytes));
    }

    /// If clients are expected, loads all that their first calls need, and completes afterwards. Never blocks or fails.
    public CompletableFuture<Void> loaded() {
        if (!settings().enabled() || stopping || !source.expected().getAsBoolean()) {
            return CompletableFuture.allOf();
        }
        if (!loading.getAndSet(true)) {
            Thread.ofPlatform().name("v3 loader").daemon().start(() -> {
                try {
                    V3WarmUp.run(this);
                } finally {
                    loaded.complete(null);
                }
            });
        }
        return loaded.copy();
    }

    /// The user that a token names.
    ///
    /// @param name empty for an invalid token; it grants nothing, because a new password may have voided the token
    /// @param isRoot whether v3 admits the token as that of a root user
    public record TokenUser(String name, boolean isRoot) {}

    /// Checks a token as for a call that needs the root role. Never blocks.
    public CompletableFuture<TokenUser> userOf(String token, Caller caller) {
        var client = new TokenClient(token, caller, new AtomicReference<>(""));
        return CompletableFuture.supplyAsync(source.dispatcher(), Thread::startVirtualThread)
                .thenCompose(dispatcher -> dispatcher.admitRoot(client))
                .thenApply(admitted ->
                        new TokenUser(Objects.requireNonNull(client.user().get()), admitted instanceof Result.Ok));
    }

    /// The way into the API. The first call takes a moment, so it must not run on a selector's thread.
    public PortCalls calls() {
        PortCalls known = calls;
        if (known != null) {
            return known;
        }
        synchronized (starting) {
            known = calls;
            if (known == null) {
                known = new PortCalls(
                        source.dispatcher().get(), settings(), parts, clients, source.audit(), meters, () -> stopping);
                calls = known;
            }
            return known;
        }
    }

    @Override
    public synchronized AbstractConnection connect(
            EndPoint endPoint, Executor executor, RequestStream.Server requests) {
        if (grpc == null) {
            grpc = GrpcBinding.port(this);
        }
        return listener.connect(grpc, endPoint, executor, requests);
    }

    /// A connection that carries only gRPC.
    AbstractConnection connect(EndPoint endPoint, Executor executor) {
        return connect(endPoint, executor, RequestStream.Server.NONE);
    }

    /// Ends all calls so that their clients fail over. The connections must still be open.
    @Override
    public void close() {
        stopping = true;
        GrpcPort server;
        synchronized (this) {
            server = grpc;
        }
        if (server != null) {
            server.drain();
        }
        PortCalls started = calls;
        if (started != null) {
            started.stop();
        }
        if (server != null) {
            server.close();
        }
    }
}
