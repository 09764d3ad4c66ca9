package io.muster.etcdctl.migrate;

import io.muster.client.CommandFailure;
import io.muster.keyspace.Key;
import java.time.InstantSource;

/// The v2 side of a migration.
public interface V2Source {
    /// The keys after every write that was acknowledged before the call.
    V2Keys read(Key prefix) throws CommandFailure;

    /// The clock by which these keys expire, which may differ from this machine's.
    InstantSource clock(V2Keys keys);
}
