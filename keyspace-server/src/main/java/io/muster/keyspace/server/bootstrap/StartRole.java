package io.muster.keyspace.server.bootstrap;

import io.muster.member.cluster.Membership;
import java.time.Duration;
import java.util.List;

/// The role that a server takes in its cluster when it starts.
public sealed interface StartRole {
    /// A member.
    record Member(Membership membership) implements StartRole {}

    /// A proxy, because the cluster already has all its founders.
    record Proxy() implements StartRole {}

    /// A standby of etcd 0.4, because the cluster has as many active machines as allowed.
    ///
    /// @param peerUrls the members to ask for room
    /// @param syncInterval the pause between two requests
    record Standby(List<String> peerUrls, int activeSize, Duration syncInterval) implements StartRole {
        public Standby {
            peerUrls = List.copyOf(peerUrls);
        }
    }
}
