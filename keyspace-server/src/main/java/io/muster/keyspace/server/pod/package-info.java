/// `--join kubernetes`: a member as a pod of a StatefulSet. The API server tells it what no signal or volume can:
/// whether a stop is a scale-down or an upgrade, and whether a cluster has existed. It also stores the
/// cluster secret and the applications' certificates. A member with data runs without it.
@NullMarked
package io.muster.keyspace.server.pod;

import org.jspecify.annotations.NullMarked;
