package io.muster.api.v3.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.V3Context;
import io.muster.common.tls.Digests;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.V3Command;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tokens of the form `SECRET.INDEX`. The log carries only the secret's digest and its expiry, so every member accepts
/// a token, and no disk or backup reveals it.
final class SimpleTokens implements TokenIssuer {
    private static final Pattern FORM = Pattern.compile("([0-9a-f]{32})\\.([0-9]{1,18})");

    private final V3Context context;
    private final Supplier<String> secrets;
    private final long ttl;
    private final Set<ByteString> renewing = ConcurrentHashMap.newKeySet();

    SimpleTokens(V3Context context, Supplier<String> secrets) {
        this.context = context;
        this.secrets = secrets;
        this.ttl = context.settings().authTokenTtl().toMillis();
    }

    @Override
    public CompletableFuture<Result<String>> issue(Identity identity) {
        String secret = secrets.get();
        var token = StoredToken.newBuilder().setDigest(digest(secret)).setIdentity(identity);
        return propose(AuthCommand.newBuilder().setTokenAdd(extend(token)))
                .thenApply(result ->
                        result.map(_ -> secret + "." + context.log().state().appliedIndex()));
    }

    @Override
    public CompletableFuture<Result<Identity>> identify(String token, Requires requires) {
        Matcher parts = FORM.matcher(token);
        if (!parts.matches()) {
            return NONE.identify(token, requires);
        }
        ByteString digest = digest(parts.group(1));
        return Long.parseLong(parts.group(2)) > context.log().state().appliedIndex()
                ? context.log().linearize().thenApply(ready -> ready.flatMap(_ -> use(digest)))
                : CompletableFuture.completedFuture(use(digest));
    }

    private Result<Identity> use(ByteString digest) {
        StoredToken token = context.log().state().auth().token(digest);
        long now = context.log().now().toEpochMilli();
        if (token == null || token.getExpires() <= now || context.check(token.getIdentity(), Requires.USER) != null) {
            return V3Error.INVALID_TOKEN.result();
        }
        if (token.getExpires() - now < ttl && renewing.add(digest)) {
            var _ = propose(AuthCommand.newBuilder().setTokenRenew(extend(token.toBuilder())))
                    .whenComplete((_, _) -> renewing.remove(digest));
        }
        return Result.of(token.getIdentity());
    }

    // With the extra quarter, a busy token needs only four log entries per TTL.
    private StoredToken.Builder extend(StoredToken.Builder token) {
        long now = context.log().now().toEpochMilli();
        return token.setRenewed(now).setExpires(now + ttl + ttl / 4);
    }

    private CompletableFuture<Result<Message>> propose(AuthCommand.Builder command) {
        return context.propose(V3Command.newBuilder().setAuth(command), V3Context.MEMBER, Message.class);
    }

    private static ByteString digest(String secret) {
        return ByteString.copyFrom(Digests.sha256().digest(secret.getBytes(StandardCharsets.US_ASCII)));
    }
}
