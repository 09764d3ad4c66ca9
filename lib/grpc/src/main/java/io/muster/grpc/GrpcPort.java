package io.muster.grpc;

import io.muster.common.admission.Budget;
import io.muster.common.admission.ConnectionShares;
import io.muster.common.admission.RequestStages;
import io.muster.common.admission.Reservation;
import io.muster.common.net.RequestStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The gRPC side of a port that Jetty serves. Its server starts with the first client that speaks HTTP/2, so nobody
/// else pays for it.
public final class GrpcPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcPort.class);

    private final Supplier<Services> services;
    private final Limits limits;
    private final Entrance entrance;
    private final LingeringClose lingering = new LingeringClose();

    // Guarded by this.
    private @Nullable CompletableFuture<GrpcServer> running;
    private boolean closed;

    /// The limits of the port.
    ///
    /// @param headerBytes the largest head of a call
    /// @param messageBytes the largest message of a client
    /// @param calls the most calls at once on one connection; 0 for half of the calls that `callBytes` holds
    /// @param callBytes the budget for the fixed cost of open calls
    /// @param bodyBytes the budget for input on the heap that has no memory of `requests`
    /// @param requests the memory of messages until they are served
    /// @param responseBytes the budget for responses, until the socket has accepted them
    /// @param timeout how long a client may take to complete a frame or a message, or read nothing
    /// @param onTimeout counts a client that took longer
    public record Limits(
            int headerBytes,
            int messageBytes,
            int calls,
            Budget callBytes,
            Budget bodyBytes,
            RequestStages requests,
            Budget responseBytes,
            Duration timeout,
            Runnable onTimeout,
            ClientPolicy policy) {
        public Limits {
            // Clients keep further calls back by themselves, so a burst is served instead of being rejected.
            calls = calls > 0 ? calls : Math.clamp(callBytes.most() / StreamGuard.CALL_BYTES / 2, 1, Integer.MAX_VALUE);
        }

        /// These limits as they apply to one connection.
        Limits within(ConnectionShares shares) {
            return new Limits(
                    headerBytes,
                    messageBytes,
                    calls,
                    shares.of(callBytes),
                    shares.of(bodyBytes),
                    requests,
                    shares.of(responseBytes),
                    timeout,
                    onTimeout,
                    policy);
        }
    }

    /// @param services called at the first gRPC call, so that other requests over HTTP/2 start no service
    /// @param entrance what every call passes first
    public GrpcPort(Supplier<Services> services, Limits limits, Entrance entrance) {
        this.services = services;
        this.limits = limits;
        this.entrance = entrance;
    }

    /// The part of the budget for open calls that streams and other waiting calls must leave free.
    public static long spareForShortCalls(Budget callBytes) {
        return callBytes.most() / 16;
    }

    /// Counts the request of a call that may wait for any time, and its copy in the log, against the budget for open
    /// calls. False if that has no room.
    public static boolean keepWaitingRequest(Reservation kept, long bytes, Budget callBytes) {
        return kept.grow(2 * bytes, spareForShortCalls(callBytes));
    }

    /// The connection for a client that has sent the first line of HTTP/2's preface.
    ///
    /// @param requests serves the streams that are not gRPC calls
    public AbstractConnection connect(EndPoint endPoint, Executor executor, RequestStream.Server requests) {
        return new GrpcConnection(endPoint, executor, limits.policy().strict(), this::accept, requests, lingering);
    }

    /// Sends GOAWAY and takes no more connections. Open calls continue.
    public void drain() {
        lingering.begin();
        stop(GrpcServer::drain);
    }

    /// Ends all calls, and closes their connections.
    @Override
    public void close() {
        lingering.await();
        stop(GrpcServer::stop);
    }

    private void stop(Consumer<GrpcServer> how) {
        CompletableFuture<GrpcServer> last;
        synchronized (this) {
            closed = true;
            last = running;
        }
        if (last != null) {
            last.thenAccept(how).exceptionally(_ -> null).join();
        }
    }

    private void accept(GrpcConnection connection, byte[] first) {
        CompletableFuture<GrpcServer> server;
        synchronized (this) {
            if (closed) {
                connection.close();
                return;
            }
            if (running == null || running.isCompletedExceptionally()) {
                // The thread that serves all connections must not wait for this.
                running = CompletableFuture.supplyAsync(
                        () -> new GrpcServer(services, limits, entrance), task -> Thread.ofPlatform()
                                .name("grpc starter")
                                .daemon()
                                .start(task));
            }
            server = running;
        }
        var _ = server.whenComplete((ready, fault) -> {
            if (fault == null) {
                ready.accept(connection, first);
            } else {
                LOG.error("gRPC cannot be served: {}", fault.toString());
                connection.close();
            }
        });
    }
}
