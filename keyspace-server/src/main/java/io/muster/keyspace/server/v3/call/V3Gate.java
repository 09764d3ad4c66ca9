package io.muster.keyspace.server.v3.call;

import io.muster.grpc.log.Identity;
import io.muster.mvcc.api.Result;
import java.util.concurrent.CompletableFuture;

/// Identifies the client of a call.
@FunctionalInterface
public interface V3Gate {
    /// The identity of a client that meets the requirement, by the permissions that this member has now.
    CompletableFuture<Result<Identity>> admit(V3Client client, Requires requires);
}
