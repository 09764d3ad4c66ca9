/// Clients of etcd's v3 API: `V3Channel` for one member, and `EtcdClient` with login and failover,
/// whose callers may bring a `RetryPolicy`. A proxy passes its clients' calls on through a `RelayChannel`.
///
/// They speak gRPC on a blocking socket (`FrameSocket`, `CallMultiplexer`, `OutgoingCall`), because starting grpc-java
/// and Netty would take most of the time of an `etcdctl` command.
@NullMarked
package io.muster.grpc.client;

import org.jspecify.annotations.NullMarked;
