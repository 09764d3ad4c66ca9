package io.muster.member.v3;

import java.time.Duration;

/// The flags of the v3 API.
///
/// @param maxConcurrentStreams per connection; 0 for a number that follows the heap
/// @param quotaBytes 0 for none
/// @param authToken the value of `--auth-token`
/// @param minLeaseTtl in seconds
/// @param extensiveMetrics whether to record the duration of calls
public record V3Settings(
        boolean enabled,
        boolean gateway,
        int maxRequestBytes,
        int maxTxnOps,
        int maxConcurrentStreams,
        Keepalive keepalive,
        long quotaBytes,
        AutoCompaction autoCompaction,
        Duration progressNotifyInterval,
        int maxLearners,
        String authToken,
        Duration authTokenTtl,
        int bcryptCost,
        long minLeaseTtl,
        boolean extensiveMetrics) {
    /// The settings of a server without flags.
    public static final V3Settings DEFAULT = new V3Settings(
            true,
            true,
            3 << 19,
            128,
            0,
            new Keepalive(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20)),
            0,
            new AutoCompaction.Off(),
            Duration.ofMinutes(10),
            1,
            "simple",
            Duration.ofMinutes(5),
            10,
            2,
            false);

    public boolean servesGateway() {
        return enabled && gateway;
    }

    /// HTTP/2 pings. Zero turns a setting off.
    ///
    /// @param minTime the shortest interval at which clients may ping
    /// @param interval the idle time after which the server pings
    /// @param timeout how long it waits for the response
    public record Keepalive(Duration minTime, Duration interval, Duration timeout) {}

    /// How much history is kept without a client's request.
    public sealed interface AutoCompaction {
        record Off() implements AutoCompaction {}

        record Periodic(Duration retention) implements AutoCompaction {}

        record Revisions(long retention) implements AutoCompaction {}
    }
}
