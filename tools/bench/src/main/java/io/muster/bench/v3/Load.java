package io.muster.bench.v3;

import com.google.protobuf.Message;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.TxnRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The load generator for v3: clients that each make one unary call after the other. They share up to four
/// connections, and all run on the calling thread.
public final class Load {
    private static final int CONNECTIONS = 4;

    private final BooleanSupplier more;
    private final LongStream.Builder latencies = LongStream.builder();
    private long failed;
    private int running;

    /// The behavior of one client.
    public interface Client {
        /// The next request, or null if the client has finished.
        @Nullable
        Message next();

        /// Whether the response to the latest request counts as a success. Not called for an error status.
        default boolean accepts(ByteBuffer response) throws IOException {
            return true;
        }
    }

    /// The result of a run. The latencies are those of the successful calls.
    public record Result(long succeeded, long failed, Duration length, Duration p99, Duration slowest) {
        public double perSecond() {
            return succeeded * 1e9 / length.toNanos();
        }
    }

    private Load(BooleanSupplier more) {
        this.more = more;
    }

    /// Runs clients for some time.
    public static Result run(String url, int clients, Supplier<Client> client, Duration length) throws IOException {
        long end = System.nanoTime() + length.toNanos();
        return run(url, clients, client, () -> System.nanoTime() - end < 0);
    }

    /// Runs clients until all have finished, or until `more`, which is asked before each call, is false.
    ///
    /// @throws IllegalStateException if no call succeeded
    public static Result run(String url, int clients, Supplier<Client> client, BooleanSupplier more)
            throws IOException {
        Load load = new Load(more);
        long start = System.nanoTime();
        try (GrpcLoop loop = new GrpcLoop()) {
            List<GrpcConnection> connections = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                if (i < CONNECTIONS) {
                    connections.add(loop.connect(url));
                }
                load.running++;
                load.new Caller(connections.get(i % CONNECTIONS), client.get()).call();
            }
            loop.pollUntil(() -> load.running == 0);
        }
        Duration length = Duration.ofNanos(System.nanoTime() - start);
        long[] sorted = load.latencies.build().sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalStateException("no call to " + url + " succeeded; " + load.failed + " failed");
        }
        return new Result(
                sorted.length,
                load.failed,
                length,
                Duration.ofNanos(sorted[(int) (sorted.length * 0.99)]),
                Duration.ofNanos(sorted[sorted.length - 1]));
    }

    private static String path(Message request) {
        return switch (request) {
            case PutRequest _ -> "/etcdserverpb.KV/Put";
            case RangeRequest _ -> "/etcdserverpb.KV/Range";
            case TxnRequest _ -> "/etcdserverpb.KV/Txn";
            case DeleteRangeRequest _ -> "/etcdserverpb.KV/DeleteRange";
            case CompactionRequest _ -> "/etcdserverpb.KV/Compact";
            case LeaseGrantRequest _ -> "/etcdserverpb.Lease/LeaseGrant";
            case LeaseRevokeRequest _ -> "/etcdserverpb.Lease/LeaseRevoke";
            default -> throw new IllegalArgumentException("no method for " + request.getClass());
        };
    }

    private final class Caller implements GrpcConnection.Listener {
        private final GrpcConnection connection;
        private final Client client;
        private long startNanos;
        private boolean accepted;

        Caller(GrpcConnection connection, Client client) {
            this.connection = connection;
            this.client = client;
        }

        void call() {
            Message request = more.getAsBoolean() ? client.next() : null;
            if (request == null) {
                running--;
                return;
            }
            accepted = false;
            startNanos = System.nanoTime();
            connection.open(path(request), this).sendLast(request);
        }

        @Override
        public void onMessage(ByteBuffer message) throws IOException {
            accepted = client.accepts(message);
        }

        @Override
        public void onEnd() {
            if (accepted) {
                latencies.add(System.nanoTime() - startNanos);
            } else {
                failed++;
            }
            call();
        }
    }
}
