package io.muster.keyspace.server.bootstrap;

import io.muster.member.cluster.InitialCluster;
import java.util.List;

/// What the configuration or a full discovery token tells about a cluster.
///
/// @param publishedId the ID of the cluster that has published its addresses at the token; 0 if none has
/// @param hints those peer URLs, which may be outdated
public record KnownCluster(InitialCluster initial, long publishedId, List<String> hints) {
    public KnownCluster {
        hints = List.copyOf(hints);
    }

    /// A cluster that has published nothing.
    public KnownCluster(InitialCluster initial) {
        this(initial, 0, List.of());
    }
}
