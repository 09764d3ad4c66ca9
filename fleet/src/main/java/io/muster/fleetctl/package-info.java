/// The command `fleetctl`, which starts, stops and shows the units of a cluster.
///
/// Verbs see the cluster as a `Fleet`: by the API of a daemon, or by the keyspace that all daemons share. A
/// command lives for a moment, so it has a small HTTP client.
@NullMarked
package io.muster.fleetctl;

import org.jspecify.annotations.NullMarked;
