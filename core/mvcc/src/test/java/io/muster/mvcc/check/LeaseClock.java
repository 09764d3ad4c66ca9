package io.muster.mvcc.check;

import java.time.Duration;

/// Relates the clients' times to the time in which leases run.
@FunctionalInterface
public interface LeaseClock {
    /// Whether the cluster may have counted a whole TTL between the invocation of a call and a later time.
    boolean mayHavePassed(Duration ttl, long invoked, long until);
}
