package io.muster.member.token;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.token.TokenFailure.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Carries out a [TokenClaim] with conditional writes of single keys. A member does so on an etcd, and Muster's
/// service on its own storage.
///
/// No prefix of the steps helps a new machine to bootstrap, whichever release of Muster or etcd it runs:
///
/// 1. **The size becomes [TokenState#CLOSED].** Every client reads the size before it registers and again afterwards,
///    and gives up unless it is a number. So only those that have registered by now can get further.
/// 2. **Those that wait get an invalid registration,** on which they give up. The cluster's own would complete
///    their list, in which they can be the majority, and etcd 3.6 ignores a deletion.
/// 3. **If they have filled the token before that,** their cluster may run, and the token is put back as it was.
///    Otherwise the publication is written, and all registrations are deleted.
/// 4. **The cluster's registrations are created,** and must be the first in a new listing.
/// 5. **The size is set,** if it is still that of step 1. The token is open again, and full.
///
/// An interrupted rebuild leaves the token closed, and the next one starts over. Its step 1 keeps the earlier one from
/// step 5. It keeps none of the keys that the earlier one may still delete, and late creations come after its own.
public final class TokenRebuild {
    /// The invalid registration of step 2.
    public static final TokenKey EVICTION = new TokenKey("0");

    private static final String EVICTION_TEXT = "reclaimed=by-the-running-cluster";

    private final TokenService service;
    private final TokenState before;
    private final String text;
    private final List<MemberInfo> registrations;

    private TokenRebuild(TokenService service, TokenState before, String text) {
        this.service = service;
        this.before = before;
        this.text = text;
        this.registrations = TokenClaim.parse(text).orElseThrow().registrations();
    }

    /// Takes all steps, and fails at the first one that fails.
    ///
    /// @param text a signed claim that [PublicationRules#claim] accepts in the state `before`
    public static CompletableFuture<Void> run(TokenService service, TokenState before, String text) {
        TokenRebuild rebuild = new TokenRebuild(service, before, text);
        return service.replace(before.size(), TokenState.CLOSED).thenCompose(closed -> rebuild.list(closed)
                .thenCompose(found -> rebuild.evict(closed, found))
                .thenCompose(found -> rebuild.rebuild(closed, found)));
    }

    private CompletableFuture<Void> rebuild(TokenValue closed, List<TokenValue> found) {
        if (hasFilled(found)) {
            return delete(found.stream().filter(TokenRebuild::isEviction).toList())
                    .thenCompose(_ -> service.replace(closed, before.size().text()))
                    .thenAccept(_ -> {
                        throw new TokenFailure(Kind.OVERTAKEN, "the token has become full");
                    });
        }
        return service.replace(before.publication(), text)
                // A client that lists its own registration must also list the invalid one.
                .thenCompose(_ -> delete(found.stream()
                        .sorted(Comparator.comparing(TokenRebuild::isEviction))
                        .toList()))
                .thenCompose(_ -> register())
                .thenCompose(created -> list(closed).thenAccept(listed -> requireFirst(created, listed)))
                .thenCompose(_ -> service.replace(closed, Integer.toString(registrations.size())))
                .thenAccept(_ -> {});
    }

    /// The registrations, as they were before any later rebuild began.
    private CompletableFuture<List<TokenValue>> list(TokenValue closed) {
        return service.read().thenCompose(state -> service.read(TokenKey.SIZE).thenApply(size -> {
            if (!size.equals(closed)) {
                throw new TokenFailure(Kind.OVERTAKEN, "the token's size has changed");
            }
            return state.registrations();
        }));
    }

    /// Returns the registrations afterwards.
    private CompletableFuture<List<TokenValue>> evict(TokenValue closed, List<TokenValue> found) {
        if (found.isEmpty() || hasFilled(found) || found.stream().anyMatch(TokenRebuild::isEviction)) {
            return CompletableFuture.completedFuture(found);
        }
        return service.replace(TokenValue.absent(EVICTION), EVICTION_TEXT).thenCompose(_ -> list(closed));
    }

    private boolean hasFilled(List<TokenValue> found) {
        return before.members() > 0
                && found.stream().takeWhile(value -> !isEviction(value)).count() >= before.members();
    }

    private static boolean isEviction(TokenValue value) {
        return value.key().equals(EVICTION);
    }

    private CompletableFuture<Void> delete(List<TokenValue> values) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (TokenValue value : values) {
            done = done.thenCompose(_ -> service.delete(value));
        }
        return done;
    }

    private CompletableFuture<List<TokenValue>> register() {
        CompletableFuture<List<TokenValue>> done = CompletableFuture.completedFuture(new ArrayList<>());
        for (MemberInfo member : registrations) {
            TokenValue absent = TokenValue.absent(new TokenKey(member.hexId()));
            done = done.thenCompose(created -> service.replace(absent, InitialCluster.format(member))
                    .thenApply(value -> {
                        created.add(value);
                        return created;
                    }));
        }
        return done;
    }

    private static void requireFirst(List<TokenValue> created, List<TokenValue> listed) {
        if (!listed.stream().limit(created.size()).toList().equals(created)) {
            throw new TokenFailure(Kind.OVERTAKEN, "a machine has registered meanwhile");
        }
    }
}
