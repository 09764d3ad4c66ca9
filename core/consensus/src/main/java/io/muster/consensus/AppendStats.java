package io.muster.consensus;

import java.util.Map;

/// Statistics of the appends between this member and the other members since its start. An append carries
/// entries; heartbeats do not count.
///
/// @param sent appends to all other members together
/// @param received appends from all leaders
/// @param followers the followers that this member has sent appends to, by id
public record AppendStats(long sent, long received, Map<Long, Follower> followers) {
    public AppendStats {
        followers = Map.copyOf(followers);
    }

    /// Statistics of the appends to one follower.
    ///
    /// @param succeeded acknowledged appends
    /// @param failed appends that could not be sent, were rejected, or got no response
    public record Follower(long succeeded, long failed, Latency latency) {}

    /// The time from sending an append to its acknowledgement, in milliseconds; all 0 before the first.
    ///
    /// @param current the time of the last append
    public record Latency(double current, double average, double standardDeviation, double minimum, double maximum) {}
}
