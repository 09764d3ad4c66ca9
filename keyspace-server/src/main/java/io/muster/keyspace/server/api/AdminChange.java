package io.muster.keyspace.server.api;

import io.javalin.http.Context;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.server.raft.MemberView;
import io.muster.keyspace.server.web.Exchange;
import io.muster.keyspace.server.web.Routes;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A change that only the administrator may make. The permission is checked again just before it is proposed,
/// because a starting member may have caught up since admission, for example while it hashed a password.
record AdminChange(MemberView member, Exchange exchange) {
    private static final Failure DENIED = new Failure(ErrorCode.UNAUTHORIZED, "Insufficient credentials", 0);

    CompletableFuture<CommandOutcome> propose(Supplier<CompletableFuture<CommandOutcome>> change) {
        return member.onceCaughtUp(() -> new V3Roots(member).linearize().thenCompose(current -> {
            if (!current) {
                return CompletableFuture.completedFuture(V3Roots.NO_QUORUM);
            }
            return exchange.isDenied() ? CompletableFuture.completedFuture(DENIED) : change.get();
        }));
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
