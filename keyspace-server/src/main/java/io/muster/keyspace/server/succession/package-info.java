/// What lets new machines succeed a lost cluster: its heartbeat, and the record of superseded histories.
///
/// A `HeartbeatRegister` is one value with compare-and-swap, kept in a `HeartbeatStore`: the discovery token,
/// or the bootstrap record on Kubernetes. A running cluster renews it, and a successor claims it.
@NullMarked
package io.muster.keyspace.server.succession;

import org.jspecify.annotations.NullMarked;
