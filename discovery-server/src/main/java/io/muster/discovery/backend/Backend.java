package io.muster.discovery.backend;

import io.muster.consensus.RaftStatus;
import io.muster.keyspace.Keyspace;

/// The keyspace that stores the tokens. Every method may be called from any thread.
public interface Backend extends AutoCloseable {
    Keyspace keyspace();

    /// The cluster's id in its answers.
    long clusterId();

    /// The Raft status in its answers.
    RaftStatus status();

    /// Whether other servers use the same keyspace, so that local reads may lag behind their changes.
    boolean isShared();

    /// Whether this server runs the periodic jobs. Several servers may do so without harm.
    boolean runsMaintenance();

    /// Whether its methods may wait for other machines, so that they need a thread that may block.
    boolean mayBlock();

    /// Its kind and location, for the log.
    String description();

    @Override
    void close();
}
