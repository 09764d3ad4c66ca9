package io.muster.discovery.backend;

import io.muster.consensus.RaftStatus;
import io.muster.keyspace.Keyspace;

/// The keyspace of an external etcd, by one of its APIs.
interface EtcdApi extends Keyspace {
    /// The id in the last answer; 0 before the first.
    long clusterId();

    RaftStatus status();
}
