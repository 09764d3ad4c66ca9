package io.muster.api.v3.auth;

import com.auth0.jwt.JWT;
import com.auth0.jwt.JWTVerifier;
import com.auth0.jwt.interfaces.DecodedJWT;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Context;
import io.muster.grpc.log.Identity;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Signed tokens with etcd's claims `username`, `revision` and `exp`.
final class JwtTokens implements TokenIssuer {
    private static final int LENGTH_MAX = 16 << 10;
    private static final int CACHED_CHARS_MAX = 4 << 20;
    private static final V3Error VERIFY_ONLY =
            new V3Error(V3Error.Code.UNKNOWN, "auth: token signing attempted with verify-only key");

    private record Claims(Identity identity, Instant expires) {}

    // Not the log's clock, because other programs may issue or check these tokens.
    private final InstantSource clock = InstantSource.system();

    private final V3Context context;
    private final TokenOptions.JwtType options;
    private final JWTVerifier verifier;

    // Checking a signature costs more than most requests.
    private final Cache<String, Claims> verified = Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(CACHED_CHARS_MAX)
            .<String, Claims>weigher((token, _) -> token.length())
            .build();

    JwtTokens(V3Context context, TokenOptions.JwtType options) {
        this.context = context;
        this.options = options;
        this.verifier = ((JWTVerifier.BaseVerification)
                        JWT.require(options.keys().algorithm()))
                .build(clock.withZone(ZoneOffset.UTC));
    }

    @Override
    public CompletableFuture<Result<String>> issue(Identity identity) {
        if (!options.keys().signs()) {
            return CompletableFuture.completedFuture(VERIFY_ONLY.result());
        }
        return CompletableFuture.supplyAsync(
                () -> Result.of(JWT.create()
                        .withClaim("username", identity.getUser())
                        .withClaim("revision", identity.getAuthRevision())
                        .withExpiresAt(clock.instant().plus(options.ttl()))
                        .sign(options.keys().algorithm())),
                context.readers());
    }

    @Override
    public CompletableFuture<Result<Identity>> identify(String token, Requires requires) {
        if (token.length() > LENGTH_MAX) {
            return NONE.identify(token, requires);
        }
        Claims known = verified.getIfPresent(token);
        return known != null
                ? accept(known, requires)
                : CompletableFuture.supplyAsync(() -> verify(token), context.readers())
                        .thenCompose(result -> result.then(claims -> accept(claims, requires)));
    }

    private Result<Claims> verify(String token) {
        DecodedJWT decoded;
        try {
            decoded = verifier.verify(token);
        } catch (RuntimeException e) {
            // Some malformed tokens cause other exceptions than the library's own.
            return V3Error.INVALID_TOKEN.result();
        }
        String user = decoded.getClaim("username").asString();
        Long revision = decoded.getClaim("revision").asLong();
        if (user == null || revision == null || revision < 1) {
            return V3Error.INVALID_TOKEN.result();
        }
        Claims claims = new Claims(
                Identity.newBuilder().setUser(user).setAuthRevision(revision).build(),
                Objects.requireNonNullElse(decoded.getExpiresAtAsInstant(), Instant.MAX));
        verified.put(token, claims);
        return Result.of(claims);
    }

    private CompletableFuture<Result<Identity>> accept(Claims claims, Requires requires) {
        if (!clock.instant().isBefore(claims.expires())) {
            return CompletableFuture.completedFuture(V3Error.INVALID_TOKEN.result());
        }
        Identity identity = claims.identity();
        return identity.getAuthRevision() > context.log().state().auth().revision()
                ? context.log().linearize().thenApply(ready -> ready.flatMap(_ -> current(identity, requires)))
                : CompletableFuture.completedFuture(current(identity, requires));
    }

    // As in etcd, a root user can make several changes with one token.
    private Result<Identity> current(Identity identity, Requires requires) {
        long age = context.log().state().auth().revision() - identity.getAuthRevision();
        return age == 0 || (age > 0 && requires == Requires.ROOT)
                ? Result.of(identity)
                : V3Error.AUTH_OLD_REVISION.result();
    }
}
