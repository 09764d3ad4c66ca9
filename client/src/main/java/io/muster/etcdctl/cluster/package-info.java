/// The v2 client: endpoints, requests and failover.
@NullMarked
package io.muster.etcdctl.cluster;

import org.jspecify.annotations.NullMarked;
