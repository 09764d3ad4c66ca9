package io.muster.api.v3.auth;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Client;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Gate;
import io.muster.api.v3.call.V3Policy;
import io.muster.grpc.log.Identity;
import io.muster.keyspace.access.Access;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Identifies v3 clients by their token, or else by their certificate.
final class CredentialGate implements V3Gate {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialGate.class);
    private static final String BEARER = "Bearer ";

    private final V3Context context;
    private final V3Policy policy;
    private final TokenIssuer v3Tokens;
    private final TokenIssuer v2Tokens;
    private final AtomicBoolean explained = new AtomicBoolean();

    CredentialGate(V3Context context, V3Policy policy, TokenIssuer v3Tokens, TokenIssuer v2Tokens) {
        this.context = context;
        this.policy = policy;
        this.v3Tokens = v3Tokens;
        this.v2Tokens = v2Tokens;
    }

    @Override
    public CompletableFuture<Result<Identity>> admit(V3Client client, Requires requires) {
        Optional<String> refusal = policy.refusal().get();
        if (refusal.isPresent()) {
            return completedFuture(new V3Error(V3Error.Code.FAILED_PRECONDITION, refusal.get()).result());
        }
        // Auth may just have been enabled through another member. Without a leader, maintenance must still work.
        if (requires == Requires.ROOT
                && users() == null
                && context.member().status().leaderId() != 0) {
            return context.log().linearize().thenCompose(ready -> ready.then(_ -> decide(client, requires)));
        }
        return decide(client, requires).thenCompose(result -> confirm(result, client, requires));
    }

    // Another member may just have added the user or a role, or disabled auth.
    private CompletableFuture<Result<Identity>> confirm(Result<Identity> result, V3Client client, Requires requires) {
        if (result instanceof Result.Failed<Identity> failed
                && (failed.error().equals(V3Error.USER_EMPTY) || failed.error().equals(V3Error.PERMISSION_DENIED))
                && context.member().status().leaderId() != 0) {
            return context.log()
                    .linearize()
                    .thenCompose(
                            ready -> ready instanceof Result.Ok ? decide(client, requires) : completedFuture(result));
        }
        return completedFuture(
                result.equals(V3Error.AUTH_OLD_REVISION.<Identity>result()) && client.viaGateway()
                        // Patroni 3.0 logs in again only after this error.
                        ? V3Error.INVALID_TOKEN.result()
                        : result);
    }

    /// Null while auth is disabled in both APIs.
    @Nullable
    UserDirectory users() {
        AuthState auth = context.log().state().auth();
        if (auth.enabled()) {
            return new UserDirectory.V3Users(auth, v3Tokens);
        }
        Access v2 = context.member().access();
        return v2.enabled() ? new UserDirectory.V2Roots(v2, v2Tokens) : null;
    }

    // As in etcd 3.5, a token is ignored while auth is disabled.
    private CompletableFuture<Result<Identity>> decide(V3Client client, Requires requires) {
        UserDirectory users = users();
        if (users == null || requires == Requires.NOTHING) {
            return completedFuture(Result.of(Identity.getDefaultInstance()));
        }
        return identify(client, users, requires)
                .thenApply(result -> result.flatMap(identity -> {
                    // So that the audit log names the user whom it denies.
                    client.identified(identity.getUser());
                    V3Error denied = context.check(identity, requires);
                    return denied == null ? Result.of(identity) : denied.result();
                }));
    }

    private CompletableFuture<Result<Identity>> identify(V3Client client, UserDirectory users, Requires requires) {
        String token = Objects.requireNonNullElse(client.token(), "");
        if (!token.isEmpty()) {
            return users.tokens()
                    .identify(token.startsWith(BEARER) ? token.substring(BEARER.length()) : token, requires);
        }
        String name = client.caller().certifiedUser();
        if (!name.isEmpty()) {
            return completedFuture(client.viaGateway() ? NAME_ON_GATEWAY.result() : users.identity(name));
        }
        // Clients compare the error's text, so only the log can give the reason.
        if (users instanceof UserDirectory.V2Roots && !explained.getAndSet(true)) {
            LOG.warn("rejected a v3 call without credentials: v2 authentication is enabled, so v3 clients must log in"
                    + " as v2's root user until v3 authentication is enabled");
        }
        return completedFuture(V3Error.USER_EMPTY.result());
    }
}
