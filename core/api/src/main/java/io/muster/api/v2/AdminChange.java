package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.common.cluster.Feature;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.member.MemberView;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A change that only the administrator may make. The permission is checked again just before it is proposed,
/// because a starting member may have caught up since admission, for example while it hashed a password.
record AdminChange(MemberView member, Exchange exchange) {
    private static final Failure DENIED = new Failure(ErrorCode.UNAUTHORIZED, "Insufficient credentials", 0);

    CompletableFuture<CommandOutcome> propose(Supplier<CompletableFuture<CommandOutcome>> change) {
        return member.onceCaughtUp(() -> linearize().thenCompose(current -> {
            if (!current) {
                return CompletableFuture.completedFuture(V3Roots.NO_QUORUM);
            }
            return exchange.isDenied() ? CompletableFuture.completedFuture(DENIED) : change.get();
        }));
    }

    // Another member may just have enabled v3 auth, before this one has seen any v3 entry.
    private CompletableFuture<Boolean> linearize() {
        V3Roots v3 = new V3Roots(member);
        if (member.access().enabled()
                || member.v3InUse().isDone()
                || !Feature.V3_API.isIn(member.cluster().version())) {
            return v3.linearize();
        }
        return member.keyspace()
                .barrier()
                .thenCompose(
                        failure -> failure.isPresent() ? CompletableFuture.completedFuture(false) : v3.linearize());
    }

    /// Responds to a change that has failed.
    static void refuse(Context context, Failure failure) {
        if (failure.equals(DENIED)) {
            Routes.message(context, 401, failure.cause());
        } else {
            Routes.message(context, 500, "Internal Server Error");
        }
    }
}
