package io.muster.api.v3.auth;

import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.keyspace.access.User;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.concurrent.CompletableFuture;

/// Exchanges a password for a token.
record PasswordLogin(V3Context context, CredentialGate gate, V3Passwords passwords) {
    CompletableFuture<Result<String>> token(AuthenticateRequest request, String address) {
        return context.log().linearize().thenCompose(ready -> ready.then(_ -> verify(request, address)));
    }

    private CompletableFuture<Result<String>> verify(AuthenticateRequest request, String address) {
        UserDirectory users = gate.users();
        if (users == null) {
            return CompletableFuture.completedFuture(V3Error.AUTH_NOT_ENABLED.result());
        }
        return users.withPassword(request.getName())
                .then(user -> passwords.verify(user, request.getPassword(), address))
                .thenCompose(result -> result.then(user -> issue(user, request, address)));
    }

    // bcrypt is slow, so the password may have changed meanwhile. A change after this point voids the identity.
    private CompletableFuture<Result<String>> issue(User verified, AuthenticateRequest request, String address) {
        UserDirectory users = gate.users();
        if (users == null || !users.withPassword(verified.name()).equals(Result.of(verified))) {
            return verify(request, address);
        }
        return users.identity(verified.name()).then(users.tokens()::issue);
    }
}
