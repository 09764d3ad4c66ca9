package io.muster.api.v2;

import io.muster.grpc.log.StoredUser;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.member.MemberStores;
import io.muster.member.v3.V3Log;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.auth.AuthState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The root users of v3 auth. While v2 auth is disabled, they are the administrators of the v2 API, which would
/// otherwise be a way around v3 auth. Without v3 data, no v3 class is loaded.
public final class V3Roots implements Supplier<Access> {
    /// Admits nobody, for as long as it is unknown whether v3 auth is enabled.
    public static final Access UNKNOWN = Access.of(true, List.of(), List.of());

    static final Failure NO_QUORUM =
            new Failure(ErrorCode.RAFT_INTERNAL, "cannot check v3 authentication without a quorum; try again", 0);

    private record Cached(AuthState auth, Access access) {}

    private final MemberStores member;
    private volatile @Nullable Cached cached;

    public V3Roots(MemberStores member) {
        this.member = member;
    }

    @Override
    public Access get() {
        return member.v3InUse().isDone() ? new Reader().access() : Access.NONE;
    }

    /// Waits until v3 auth has been up to date since the member's start, if it matters. False without a quorum.
    CompletableFuture<Boolean> caughtUp() {
        return matters() ? new Reader().caughtUp() : CompletableFuture.completedFuture(true);
    }

    /// Waits until v3 auth is up to date, if it matters. False without a quorum.
    CompletableFuture<Boolean> linearize() {
        return matters() ? new Reader().linearize() : CompletableFuture.completedFuture(true);
    }

    /// Waits until v3 auth is as current as this member's own log makes it, if it matters. False if the store fails.
    CompletableFuture<Boolean> applied() {
        return matters() ? new Reader().applied() : CompletableFuture.completedFuture(true);
    }

    private boolean matters() {
        return member.v3InUse().isDone() && !member.access().enabled();
    }

    /// The only part that refers to v3 classes.
    private final class Reader {
        private final V3Log log = member.v3();

        CompletableFuture<Boolean> caughtUp() {
            return log.caughtUp().thenApply(result -> result instanceof Result.Ok);
        }

        CompletableFuture<Boolean> linearize() {
            return log.linearize().thenApply(result -> result instanceof Result.Ok);
        }

        CompletableFuture<Boolean> applied() {
            return log.applied().thenApply(result -> result instanceof Result.Ok);
        }

        Access access() {
            boolean caughtUp = caughtUp().getNow(false);
            AuthState auth = log.state().auth();
            if (!auth.enabled()) {
                // After a crash, the store may lack the entry that enabled auth.
                return caughtUp ? Access.NONE : UNKNOWN;
            }
            Cached known = cached;
            if (known == null || !auth.equals(known.auth())) {
                known = new Cached(auth, Access.of(true, roots(auth), List.of()));
                cached = known;
            }
            return known.access();
        }

        private static List<User> roots(AuthState auth) {
            List<User> roots = new ArrayList<>();
            for (String name : auth.userNames()) {
                StoredUser user = auth.user(name);
                if (user != null && user.getRolesList().contains(AuthState.ROOT)) {
                    // No password matches "!".
                    String hash = user.getPassword().isEmpty()
                            ? "!"
                            : user.getPassword().toStringUtf8();
                    roots.add(new User(name, hash, List.of(Role.ROOT)));
                }
            }
            return roots;
        }
    }
}
