package io.muster.member.users;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleDeleteRequest;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.keyspace.AccessOutcome;
import io.muster.keyspace.CommandOutcome;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Failure;
import io.muster.keyspace.access.AccessChange;
import io.muster.keyspace.access.AccessVerdict;
import io.muster.keyspace.access.Role;
import io.muster.member.MemberView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Makes a change of v2's users or roles, and then repeats it in v3 or removes v3's copies.
///
/// @param dual whether roles count as copies even without a shared user
public record CopiesInV3(MemberView member, boolean dual) {
    // Clients take a 5xx status for an outage, and do not show its message.
    private static final int CONFLICT = 409;

    /// Makes the change in v2, and then those that follow from it in v3.
    ///
    /// @param inBoth whether the client asks for the change in both APIs
    public CompletableFuture<CommandOutcome> change(AccessChange change, boolean inBoth) {
        return member.v3().linearize().thenCompose(ready -> {
            if (ready instanceof Result.Failed<?> failed) {
                return failed.error().equals(V3Error.NOT_CAPABLE)
                        ? member.change(change)
                        : completedFuture(new Failure(
                                ErrorCode.RAFT_INTERNAL, failed.error().text(), 0));
            }
            UserCopies before = UserCopies.of(member);
            List<AuthCommand.Builder> copy = inBoth && before.isUndecided() ? copy(change, before) : List.of();
            List<AuthCommand.Builder> steps = copy.isEmpty() ? ofOwnChange(change, before) : copy;
            return member.change(change)
                    .thenCompose(outcome ->
                            outcome instanceof AccessOutcome done && !(done.verdict() instanceof AccessVerdict.Refused)
                                    ? follow(done, steps)
                                    : completedFuture(outcome));
        });
    }

    // Empty if the change is not one of the steps that both guides have.
    private static List<AuthCommand.Builder> copy(AccessChange change, UserCopies before) {
        if (before.v2().enabled()) {
            return List.of();
        }
        return switch (change) {
            case AccessChange.PutUser user
            when user.roles() == null && before.v2().user(user.name()).isEmpty() ->
                List.of(AuthCommand.newBuilder()
                        .setUserAdd(AuthUserAddRequest.newBuilder()
                                .setName(user.name())
                                .setHashedPassword(encoded(user.passwordHash()))));
            case AccessChange.CreateRole create
            when create.role().permissions().isEmpty() ->
                List.of(AuthCommand.newBuilder()
                        .setRoleAdd(AuthRoleAddRequest.newBuilder()
                                .setName(create.role().name())));
            case AccessChange.Enable _ ->
                List.of(
                        AuthCommand.newBuilder()
                                .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder()
                                        .setUser(AuthState.ROOT)
                                        .setRole(AuthState.ROOT)),
                        AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()));
            default -> List.of();
        };
    }

    // A user of both APIs keeps one password, and changing it shows no preference for either. It ends in both.
    private List<AuthCommand.Builder> ofOwnChange(AccessChange change, UserCopies before) {
        // v3's keys show that its users are in use, whatever happens in v2.
        boolean inUse = before.v3().enabled() && member.v3().state().revision() > 1;
        List<AuthCommand.Builder> removal =
                inUse && !(change instanceof AccessChange.Disable) ? List.of() : removal(before);
        return switch (change) {
            case AccessChange.PutUser user
            when before.isShared(user.name()) -> password(user.name(), user.passwordHash());
            case AccessChange.UpdateUser user
            when removal.isEmpty() && before.isShared(user.name()) -> password(user.name(), user.passwordHash());
            case AccessChange.DeleteUser user
            when removal.isEmpty()
                    && before.isShared(user.name())
                    && !user.name().equals(AuthState.ROOT) -> List.of(deletion(user.name()));
            // Users of v3 are advised to do this too.
            case AccessChange.DeleteRole role
            when role.name().equals(Role.GUEST) && before.v3().enabled() -> List.of();
            default -> removal;
        };
    }

    private static List<AuthCommand.Builder> password(String name, String hash) {
        var request = AuthUserChangePasswordRequest.newBuilder().setName(name).setHashedPassword(encoded(hash));
        return hash.isEmpty() ? List.of() : List.of(AuthCommand.newBuilder().setUserChangePassword(request));
    }

    private static AuthCommand.Builder deletion(String user) {
        return AuthCommand.newBuilder()
                .setUserDelete(AuthUserDeleteRequest.newBuilder().setName(user));
    }

    private static String encoded(String hash) {
        return Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8));
    }

    // v2's authentication then protects v3.
    private List<AuthCommand.Builder> removal(UserCopies before) {
        List<AuthCommand.Builder> steps = new ArrayList<>();
        if (!(dual || before.hasSharedUser()) || !before.v3HasOnlyCopies()) {
            return steps;
        }
        if (before.v3().enabled()) {
            steps.add(AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()));
        }
        for (String name : before.v3().userNames()) {
            steps.add(deletion(name));
        }
        for (String name : before.v3().roleNames()) {
            steps.add(AuthCommand.newBuilder()
                    .setRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name)));
        }
        return steps;
    }

    private CompletableFuture<CommandOutcome> follow(AccessOutcome done, List<AuthCommand.Builder> steps) {
        CompletableFuture<Result<AccessOutcome>> chain = completedFuture(Result.of(done));
        for (AuthCommand.Builder step : steps) {
            V3Command command = V3Command.newBuilder()
                    .setAuth(step)
                    .setIdentity(Identity.newBuilder().setRoot(true))
                    .build();
            chain = chain.thenCompose(
                    last -> last.then(_ -> member.v3().propose(command).thenApply(result -> result.map(_ -> done))));
        }
        return chain.thenApply(result ->
                result instanceof Result.Failed<AccessOutcome> failed ? incomplete(done, failed.error()) : done);
    }

    private static CommandOutcome incomplete(AccessOutcome done, V3Error error) {
        return new AccessOutcome(
                new AccessVerdict.Refused(
                        CONFLICT,
                        "v2 has this change, but updating v3's copies of the users and roles failed (" + error.text()
                                + "); check them with ETCDCTL_API=3 etcdctl user list, role list and auth status"),
                done.index());
    }
}
