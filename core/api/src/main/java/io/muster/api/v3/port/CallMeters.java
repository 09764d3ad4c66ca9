package io.muster.api.v3.port;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.muster.api.v3.call.V3Method;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// etcd's metrics of gRPC calls. As in etcd, they include the calls through the gateway.
final class CallMeters {
    // Go's names, by number.
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    // Clients choose this label, so only a few values count.
    private static final Pattern API_VERSION = Pattern.compile("3\\.\\d");
    private static final String UNKNOWN_VERSION = "unknown";

    private final MeterRegistry registry;
    private final Counter sentBytes;
    private final Counter receivedBytes;
    private final Map<String, OfMethod> methods = new HashMap<>();

    /// @param extensive whether to record the duration of calls
    CallMeters(Collection<V3Method<?, ?>> served, boolean extensive, MeterRegistry registry) {
        this.registry = registry;
        this.sentBytes = counter("etcd_network_client_grpc_sent_bytes", "Bytes sent to v3 clients.", Tags.empty());
        this.receivedBytes =
                counter("etcd_network_client_grpc_received_bytes", "Bytes received from v3 clients.", Tags.empty());
        served.forEach(method -> methods.put(method.name(), new OfMethod(method, extensive)));
    }

    OfMethod of(V3Method<?, ?> method) {
        return Objects.requireNonNull(methods.get(method.name()), method.name());
    }

    private Counter counter(String name, String help, Tags tags) {
        return Counter.builder(name).description(help).tags(tags).register(registry);
    }

    /// The meters of one method.
    final class OfMethod {
        private final boolean unary;
        private final Tags tags;
        private final Counter started;
        private final Counter received;
        private final Counter sent;
        private final @Nullable Timer duration;
        private final Counter succeeded;
        private final Map<Integer, Counter> failed = new ConcurrentHashMap<>();
        private final Map<String, Counter> byVersion = new ConcurrentHashMap<>();

        OfMethod(V3Method<?, ?> method, boolean extensive) {
            String[] name = method.name().split("/", 2);
            this.unary = method instanceof V3Method.Unary;
            String type = unary ? "unary" : PortCalls.isBidirectional(method) ? "bidi_stream" : "server_stream";
            this.tags = Tags.of("grpc_service", name[0], "grpc_method", name[1], "grpc_type", type);
            this.started = counter("grpc_server_started", "Calls started.", tags);
            this.received = counter("grpc_server_msg_received", "Messages received.", tags);
            this.sent = counter("grpc_server_msg_sent", "Messages sent.", tags);
            this.duration = extensive ? histogram() : null;
            this.succeeded = handledCounter(0);
        }

        /// Counts a call, and returns the time to pass to [#handled]
        long started(@Nullable String apiVersion) {
            started.increment();
            String version = apiVersion == null ? UNKNOWN_VERSION : apiVersion;
            Counter requests = byVersion.get(version);
            if (requests == null) {
                requests = byVersion.computeIfAbsent(
                        API_VERSION.matcher(version).matches() ? version : UNKNOWN_VERSION, this::requestCounter);
            }
            requests.increment();
            return duration == null ? 0 : registry.config().clock().monotonicTime();
        }

        void received(Message message) {
            received.increment();
            receivedBytes.increment(message.getSerializedSize());
        }

        void sent(long bytes) {
            sent.increment();
            sentBytes.increment((double) bytes);
        }

        void handled(int status, long begun) {
            (status == 0 ? succeeded : failed.computeIfAbsent(status, this::handledCounter)).increment();
            if (duration != null) {
                duration.record(registry.config().clock().monotonicTime() - begun, TimeUnit.NANOSECONDS);
            }
        }

        private Counter handledCounter(int status) {
            return counter("grpc_server_handled", "Calls ended, by status.", tags.and("grpc_code", CODES.get(status)));
        }

        private Counter requestCounter(String version) {
            return counter(
                    "etcd_server_client_requests",
                    "Calls by the client's API version.",
                    Tags.of("type", unary ? "unary" : "stream", "client_api_version", version));
        }

        private Timer histogram() {
            return Timer.builder("grpc_server_handling")
                    .description("Duration of calls.")
                    .tags(tags)
                    .serviceLevelObjectives(IntStream.of(5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000)
                            .mapToObj(Duration::ofMillis)
                            .toArray(Duration[]::new))
                    .register(registry);
        }
    }
}
