package io.muster.member.token;

import io.muster.member.cluster.PublishedCluster;

/// A key of a discovery token. Names that begin with an underscore are hidden from etcd's discovery clients.
///
/// @param name the path below the token in the v2 protocol; for a registration, the member's ID
public record TokenKey(String name) {
    /// The number of initial members.
    public static final TokenKey SIZE = new TokenKey("_config/size");

    /// Holds a [PublishedCluster].
    public static final TokenKey CLUSTER = new TokenKey(PublishedCluster.NAME);

    /// Holds the [Announcements].
    public static final TokenKey MOVED = new TokenKey("_moved");

    /// Holds the cluster's signed heartbeat.
    public static final TokenKey HEARTBEAT = new TokenKey("_heartbeat");

    /// Muster's service takes a [TokenClaim] here. The key is never stored.
    public static final TokenKey CLAIM = new TokenKey("_claim");

    public boolean isRegistration() {
        return !name.startsWith("_");
    }
}
