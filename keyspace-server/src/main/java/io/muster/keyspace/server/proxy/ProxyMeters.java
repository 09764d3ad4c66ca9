package io.muster.keyspace.server.proxy;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.host.process.DurationHistogram;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// The counters and timers of a proxy's requests, named `etcd_proxy_*`.
final class ProxyMeters {
    private static final Duration FIRST_BUCKET = Duration.ofNanos(500_000);
    private static final int BUCKETS = 13;

    private final MeterRegistry meters;

    ProxyMeters(MeterRegistry meters) {
        this.meters = meters;
    }

    /// The reason why a request was not forwarded.
    enum Dropped {
        ZERO_ENDPOINTS,
        FAILED_SENDING_REQUEST,
        FAILED_GETTING_RESPONSE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    void received(String method) {
        Counter.builder("etcd_proxy_requests")
                .description("Received requests, by method.")
                .tag("method", known(method))
                .register(meters)
                .increment();
    }

    /// Counts a member's response.
    ///
    /// @param nanos the time until the response began
    void handled(String method, int status, long nanos) {
        Counter.builder("etcd_proxy_handled")
                .description("Requests that a member answered, by method and status.")
                .tag("method", known(method))
                .tag("code", Integer.toString(status))
                .register(meters)
                .increment();
        DurationHistogram.histogram(
                        "etcd_proxy_handling_duration",
                        "Time until a member began to respond, by method.",
                        FIRST_BUCKET,
                        BUCKETS)
                .tag("method", known(method))
                .register(meters)
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    void dropped(String method, Dropped why) {
        Counter.builder("etcd_proxy_dropped")
                .description("Failed attempts to forward a request, by method and reason.")
                .tag("method", known(method))
                .tag("proxying_error", why.word())
                .register(meters)
                .increment();
    }

    // Clients may send any method name, and the registry would keep each of them.
    private static String known(String method) {
        return switch (method) {
            case "GET", "HEAD", "PUT", "POST", "DELETE" -> method;
            default -> "other";
        };
    }
}
