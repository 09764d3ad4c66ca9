/// `etcdctl secret rotate`, which replaces the secret of a running cluster.
///
/// [RotateCommand] orders the steps, and [RotatingCluster] applies each one to the members and proxies.
@NullMarked
package io.muster.etcdctl.secret;

import org.jspecify.annotations.NullMarked;
