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
import io.muster.member.MemberView;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Makes a change of v2's users or roles, and then repeats it in v3 where that is meant.
///
/// @param dual whether roles count as copies even without a shared user
/// @param notice told what was removed or disabled in v3, before the change completes
public record CopiesInV3(MemberView member, boolean dual, Consumer<String> notice) {
    // Clients take a 5xx status for an outage, and do not show its message.
    private static final int CONFLICT = 409;

    /// @param notice empty unless the steps remove or disable something
    private record Sequel(List<AuthCommand.Builder> steps, String notice) {}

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
            Sequel sequel = copy.isEmpty() ? ofOwnChange(change, inBoth, before) : new Sequel(copy, "");
            return member.change(change)
                    .thenCompose(outcome ->
                            outcome instanceof AccessOutcome done && !(done.verdict() instanceof AccessVerdict.Refused)
                                    ? follow(done, sequel)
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

    // A user of both APIs keeps one password, and ends in both. Nothing else of v3 follows v2 unless the client asks.
    private Sequel ofOwnChange(AccessChange change, boolean inBoth, UserCopies before) {
        boolean unused = before.v3HasOnlyCopies();
        return switch (change) {
            case AccessChange.PutUser user
            when before.isShared(user.name()) -> new Sequel(password(user.name(), user.passwordHash()), "");
            case AccessChange.UpdateUser user
            when before.isShared(user.name()) -> new Sequel(password(user.name(), user.passwordHash()), "");
            case AccessChange.DeleteUser(String name)
            when before.isShared(name)
                    && (!name.equals(AuthState.ROOT) || (unused && !before.v3().enabled())) ->
                new Sequel(List.of(deletion(name)), "This user was in both APIs, and is now removed from v3 too.");
            case AccessChange.DeleteRole(String name)
            when (dual || before.hasSharedUser()) && unused && before.v3().role(name) != null ->
                new Sequel(
                        List.of(AuthCommand.newBuilder()
                                .setRoleDelete(
                                        AuthRoleDeleteRequest.newBuilder().setRole(name))),
                        "This role was in both APIs, and is now removed from v3 too.");
            // This undoes an "auth enable" for both APIs, as long as that protects nothing in v3.
            case AccessChange.Disable _
            when inBoth
                    && unused
                    && before.v3().enabled()
                    && member.v3().state().revision() == 1 ->
                new Sequel(
                        List.of(AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance())),
                        "Authentication was enabled in both APIs, and is now disabled in v3 too, which has no keys.");
            default -> new Sequel(List.of(), "");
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

    private CompletableFuture<CommandOutcome> follow(AccessOutcome done, Sequel sequel) {
        CompletableFuture<Result<AccessOutcome>> chain = completedFuture(Result.of(done));
        for (AuthCommand.Builder step : sequel.steps) {
            V3Command command = V3Command.newBuilder()
                    .setAuth(step)
                    .setIdentity(Identity.newBuilder().setRoot(true))
                    .build();
            chain = chain.thenCompose(
                    last -> last.then(_ -> member.v3().propose(command).thenApply(result -> result.map(_ -> done))));
        }
        return chain.thenApply(result -> {
            if (result instanceof Result.Failed<AccessOutcome> failed) {
                return incomplete(done, failed.error());
            }
            if (!sequel.notice.isEmpty()) {
                notice.accept(sequel.notice);
            }
            return done;
        });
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
