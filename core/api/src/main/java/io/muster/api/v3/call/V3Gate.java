package io.muster.api.v3.call;

import io.muster.grpc.log.Identity;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;

/// Identifies the client of a call.
@FunctionalInterface
public interface V3Gate {
    /// The error for an HTTP client that has a certificate, but no token.
    V3Error NAME_ON_GATEWAY = new V3Error(
            V3Error.Code.INVALID_ARGUMENT,
            "CommonName of client sending a request against gateway will be ignored and not used as expected");

    /// The identity of a client that meets the requirement, by the permissions that this member has now.
    CompletableFuture<Result<Identity>> admit(V3Client client, Requires requires);
}
