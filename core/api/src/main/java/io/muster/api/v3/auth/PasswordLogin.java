package io.muster.api.v3.auth;

import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Context;
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.keyspace.access.User;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.traffic.Sender;
import io.muster.traffic.limit.Throttle;
import io.muster.traffic.limit.Turn;
import java.util.concurrent.CompletableFuture;

/// Exchanges a password for a token.
record PasswordLogin(V3Context context, CredentialGate gate, V3Passwords passwords) {
    // A login counts for its user only once the password is proven, so that strangers cannot use up that limit.
    CompletableFuture<Result<String>> token(AuthenticateRequest request, V3Client client) {
        return context.log()
                .linearize()
                .thenCompose(
                        ready -> ready.then(_ -> verify(request, client.caller().sender())))
                .thenCompose(verified -> client.turn(
                                verified instanceof Result.Ok<User> ok
                                        ? ok.value().name()
                                        : "",
                                request,
                                Throttle.Wait.LOGIN)
                        .thenCompose(turn -> verified.then(user -> turn instanceof Turn.Refused refused
                                ? CompletableFuture.completedFuture(
                                        new V3Error(V3Error.Code.RESOURCE_EXHAUSTED, refused.text()).<String>result())
                                : issue(user, request, client.caller().sender()))));
    }

    private CompletableFuture<Result<User>> verify(AuthenticateRequest request, Sender sender) {
        UserDirectory users = gate.users();
        if (users == null) {
            return CompletableFuture.completedFuture(V3Error.AUTH_NOT_ENABLED.result());
        }
        return users.withPassword(request.getName())
                .then(user -> passwords.verify(user, request.getPassword(), sender));
    }

    // bcrypt is slow, so the password may have changed meanwhile. A change after this point voids the identity.
    private CompletableFuture<Result<String>> issue(User verified, AuthenticateRequest request, Sender sender) {
        UserDirectory users = gate.users();
        if (users == null || !users.withPassword(verified.name()).equals(Result.of(verified))) {
            return verify(request, sender).thenCompose(again -> again.then(user -> issue(user, request, sender)));
        }
        return users.identity(verified.name()).then(users.tokens()::issue);
    }
}
