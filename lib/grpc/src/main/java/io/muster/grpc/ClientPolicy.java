package io.muster.grpc;

import java.time.Duration;

/// How a port treats quiet, slow and busy clients.
///
/// @param minPingInterval clients that keep pinging more often are disconnected
/// @param pingInterval the idle time after which the server pings; zero for never
/// @param pingTimeout how long it waits for the response
/// @param strict whether streams are short and small. A strict port limits cancellations and unread bytes per call,
///     and ends a stream whose client sends no first message or stops reading. Other ports allow all that, as etcd
///     does, while their budgets have room.
public record ClientPolicy(Duration minPingInterval, Duration pingInterval, Duration pingTimeout, boolean strict) {
    /// For a public service. etcd's discovery pings every 2 seconds. TCP detects dead peers without a timer for each.
    public static final ClientPolicy STRICT =
            new ClientPolicy(Duration.ofSeconds(1), Duration.ZERO, Duration.ZERO, true);
}
