/// The Lease service. Grants and keepalives go through the log. Every member measures the time since it applied them
/// with its monotonic clock (`LeaseTimers`), and the leader reports expired leases in the log (`LeaseExpiry`).
/// Only the leader's timer decides, so a follower asks the leader for the remaining TTL.
@NullMarked
package io.muster.api.v3.lease;

import org.jspecify.annotations.NullMarked;
