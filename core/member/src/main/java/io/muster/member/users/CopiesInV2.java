package io.muster.member.users;

import io.muster.grpc.log.AuthCommandOrBuilder;
import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.member.MemberView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Makes a change of v3's users or roles, and then removes v2's copies. v3 authentication can then close v2.
///
/// @param dual whether roles count as copies even without a shared user
/// @param v2Requested whether the member's flags ask for v2
/// @param notice told what was removed or disabled in v2, before the change completes
public record CopiesInV2(MemberView member, boolean dual, boolean v2Requested, Consumer<String> notice) {
    private static final V3Error INCOMPLETE = new V3Error(
            V3Error.Code.FAILED_PRECONDITION,
            "v3 has this change, but updating v2's copies of the users and roles failed; check them with"
                    + " ETCDCTL_API=2 etcdctl user list");

    /// Runs the change. This member must have the current users of both APIs.
    public <A> CompletableFuture<Result<A>> change(
            AuthCommandOrBuilder command, Supplier<CompletableFuture<Result<A>>> change) {
        UserCopies before = UserCopies.of(member);
        List<AccessChange> removal = removal(before, command.hasDisable());
        List<AccessChange> steps = removal.isEmpty() ? update(command, before) : removal;
        CompletableFuture<Result<A>> chain = change.get();
        for (AccessChange step : steps) {
            // v2 refuses only a step that another request has just made.
            chain = chain.thenCompose(last -> last.then(_ -> member.change(step)
                    .thenApply(outcome -> outcome instanceof AccessOutcome ? last : INCOMPLETE.<A>result())));
        }
        String removed = describe(steps);
        return chain.thenApply(result -> {
            if (result instanceof Result.Ok && !removed.isEmpty()) {
                notice.accept(removed);
            }
            return result;
        });
    }

    private static String describe(List<AccessChange> steps) {
        List<String> done = new ArrayList<>();
        long users =
                steps.stream().filter(AccessChange.DeleteUser.class::isInstance).count();
        long roles =
                steps.stream().filter(AccessChange.DeleteRole.class::isInstance).count();
        if (steps.contains(new AccessChange.Disable())) {
            done.add("disabled v2's authentication, which admitted guests to all keys");
        }
        if (users > 0) {
            done.add("removed " + (users == 1 ? "1 user" : users + " users") + " from v2");
        }
        if (roles > 0) {
            done.add("removed " + (roles == 1 ? "1 role" : roles + " roles") + " from v2");
        }
        return done.isEmpty()
                ? ""
                : "Earlier commands applied to both APIs, so this one also " + String.join(", and ", done) + ".";
    }

    // Keeps the copies that stay in step. v2's authentication needs its root user.
    private static List<AccessChange> update(AuthCommandOrBuilder command, UserCopies before) {
        String user = command.getUserDelete().getName();
        if (command.hasUserDelete() && before.isShared(user) && !user.equals(User.ROOT)) {
            return List.of(new AccessChange.DeleteUser(user));
        }
        String role = command.getRoleDelete().getRole();
        if (command.hasRoleDelete()
                && before.hasSharedUser()
                && before.v2HasOnlyCopies()
                && !role.equals(Role.GUEST)
                && before.v2().roles().containsKey(role)) {
            return List.of(new AccessChange.DeleteRole(role));
        }
        return password(command, before);
    }

    // v2's root may download a snapshot, so its former password must not stay valid.
    private static List<AccessChange> password(AuthCommandOrBuilder command, UserCopies before) {
        var request = command.getUserChangePassword();
        if (!command.hasUserChangePassword() || !before.isShared(request.getName())) {
            return List.of();
        }
        String hash = new String(Base64.getDecoder().decode(request.getHashedPassword()), StandardCharsets.UTF_8);
        return List.of(new AccessChange.UpdateUser(request.getName(), hash, List.of(), List.of()));
    }

    private List<AccessChange> removal(UserCopies before, boolean disables) {
        List<AccessChange> steps = new ArrayList<>();
        if (!(dual || before.hasSharedUser()) || !before.v2HasOnlyCopies()) {
            return steps;
        }
        if (before.v2().enabled()) {
            // Without v3's authentication, v2's is all that protects either API.
            boolean keepsV2 = v2Requested || V2Use.hasHadKeys(member.survey());
            if (!before.v3().enabled() || (keepsV2 && !disables)) {
                return steps;
            }
            steps.add(new AccessChange.Disable());
        }
        before.v2().users().keySet().forEach(name -> steps.add(new AccessChange.DeleteUser(name)));
        before.v2().roles().keySet().forEach(name -> steps.add(new AccessChange.DeleteRole(name)));
        return steps;
    }
}
