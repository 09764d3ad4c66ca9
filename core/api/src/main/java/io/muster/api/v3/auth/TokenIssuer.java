package io.muster.api.v3.auth;

import io.muster.api.v3.call.Requires;
import io.muster.grpc.log.Identity;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;

/// One type of auth token.
interface TokenIssuer {
    /// Issues and accepts no token.
    TokenIssuer NONE = new TokenIssuer() {
        @Override
        public CompletableFuture<Result<String>> issue(Identity identity) {
            return CompletableFuture.completedFuture(V3Error.AUTH_FAILED.result());
        }

        @Override
        public CompletableFuture<Result<Identity>> identify(String token, Requires requires) {
            return CompletableFuture.completedFuture(V3Error.INVALID_TOKEN.result());
        }
    };

    CompletableFuture<Result<String>> issue(Identity identity);

    /// The owner of a token. A member that may not have applied the token's user yet catches up first.
    CompletableFuture<Result<Identity>> identify(String token, Requires requires);
}
