package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthDisableResponse;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthEnableResponse;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleAddResponse;
import io.muster.grpc.v3.AuthStatusRequest;
import io.muster.grpc.v3.AuthStatusResponse;
import io.muster.grpc.v3.AuthUserAddRequest;
import io.muster.grpc.v3.AuthUserAddResponse;
import io.muster.grpc.v3.AuthUserChangePasswordRequest;
import io.muster.grpc.v3.AuthUserChangePasswordResponse;
import io.muster.grpc.v3.AuthUserDeleteRequest;
import io.muster.grpc.v3.AuthUserDeleteResponse;
import io.muster.grpc.v3.AuthUserGetRequest;
import io.muster.grpc.v3.AuthUserGetResponse;
import io.muster.grpc.v3.AuthUserGrantRoleRequest;
import io.muster.grpc.v3.AuthUserGrantRoleResponse;
import io.muster.grpc.v3.AuthUserListRequest;
import io.muster.grpc.v3.AuthUserListResponse;
import io.muster.grpc.v3.AuthUserRevokeRoleRequest;
import io.muster.grpc.v3.AuthUserRevokeRoleResponse;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.UserAddOptions;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.ApiUse.Fact;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The `user` and `auth` commands.
final class UserCommands {
    private UserCommands() {}

    static ExitCode add(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        String name = name(run, "user add command requires user name as its argument");
        V3Client client = run.client();
        boolean none = run.line().isSet(StandardCommands.NO_PASSWORD);
        String password = GoText.requireText(run.line().text(StandardCommands.NEW_PASSWORD), "the password");
        int colon = name.indexOf(':');
        if (none && !password.isEmpty()) {
            throw Invocation.usage("--no-password contradicts --new-user-password; omit one of them");
        }
        if (!none && password.isEmpty()) {
            if (colon == 0) {
                throw Invocation.usage("empty user name is not allowed");
            }
            if (colon > 0 && colon == name.length() - 1) {
                throw Invocation.usage("empty password; give one after the colon, or use --no-password");
            }
            password = colon < 0 ? readPassword(run, name) : name.substring(colon + 1);
            name = colon < 0 ? name : name.substring(0, colon);
        }
        var request = AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(none));
        var response = client.call(request.build(), AuthUserAddResponse.class);
        run.printer().confirmation(response, response.getHeader(), "User " + name + " created");
        return ExitCode.OK;
    }

    static ExitCode delete(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        String name = name(run, "user delete command requires user name as its argument");
        var request = AuthUserDeleteRequest.newBuilder().setName(name);
        var response = run.client().call(request.build(), AuthUserDeleteResponse.class);
        run.printer().confirmation(response, response.getHeader(), "User " + name + " deleted");
        return ExitCode.OK;
    }

    static ExitCode get(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        String name = name(run, "user get command requires user name as its argument");
        var user =
                run.client().call(AuthUserGetRequest.newBuilder().setName(name).build(), AuthUserGetResponse.class);
        Printer out = run.printer();
        if (run.line().isSet(StandardCommands.DETAIL)) {
            out.line("User: " + name);
            for (String role : user.getRolesList()) {
                out.line("");
                RoleCommands.show(run, role);
            }
            return ExitCode.OK;
        }
        String roles = user.getRolesList().stream().map(role -> " " + role).collect(Collectors.joining());
        out.response(
                user,
                () -> out.line("User: " + name + "\nRoles:" + roles),
                () -> names(out, user.getHeader(), "Roles", user.getRolesList()));
        return ExitCode.OK;
    }

    static ExitCode list(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "user list command requires no arguments");
        var list = run.client().call(AuthUserListRequest.getDefaultInstance(), AuthUserListResponse.class);
        Printer out = run.printer();
        out.response(
                list,
                () -> list.getUsersList().forEach(out::line),
                () -> names(out, list.getHeader(), "Users", list.getUsersList()));
        return ExitCode.OK;
    }

    static ExitCode passwd(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        String name = name(run, "user passwd command requires user name as its argument");
        V3Client client = run.client();
        var request = AuthUserChangePasswordRequest.newBuilder().setName(name).setPassword(readPassword(run, name));
        var response = client.call(request.build(), AuthUserChangePasswordResponse.class);
        run.printer().confirmation(response, response.getHeader(), "Password updated");
        V2Access.served(run)
                .filter(use -> use.has(name.equals("root") ? Fact.V2_ROOT : Fact.V2_USERS))
                .flatMap(use -> V2Access.passwordNotice(use, 3, 2))
                .ifPresent(run.printer()::warn);
        return ExitCode.OK;
    }

    static ExitCode grantRole(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(2, 2, "user grant command requires user name and role name as its argument");
        var request =
                AuthUserGrantRoleRequest.newBuilder().setUser(text(run, 0)).setRole(text(run, 1));
        AuthUserGrantRoleResponse response;
        try {
            response = run.client().call(request.build(), AuthUserGrantRoleResponse.class);
        } catch (CallFailure e) {
            Optional<ApiUse> v2 = e.text().endsWith(" name not found") ? V2Access.served(run) : Optional.empty();
            if (v2.isPresent() && v2.get().has(Fact.V2_USERS)) {
                throw Invocation.failure(ExitCode.BAD_ARGUMENTS, e.text() + "\n" + V2Access.remedy(v2.get()));
            }
            throw e;
        }
        String text = "Role " + request.getRole() + " is granted to user " + request.getUser();
        run.printer().confirmation(response, response.getHeader(), text);
        return ExitCode.OK;
    }

    static ExitCode revokeRole(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(2, 2, "user revoke-role requires user name and role name as its argument");
        var request =
                AuthUserRevokeRoleRequest.newBuilder().setName(text(run, 0)).setRole(text(run, 1));
        var response = run.client().call(request.build(), AuthUserRevokeRoleResponse.class);
        String text = "Role " + request.getRole() + " is revoked from user " + request.getName();
        run.printer().confirmation(response, response.getHeader(), text);
        return ExitCode.OK;
    }

    /// Gives the user `root` its role if it lacks it.
    static ExitCode enableAuth(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "auth enable command does not accept any arguments");
        V3Client client = run.client();
        V2Closure v2 = run.options().isApiUnchosen() ? V2Closure.prepare(run) : null;
        try {
            enable(client, v2);
        } catch (CallFailure e) {
            if (!e.is("etcdserver: root user does not have root role")) {
                throw e;
            }
            grantRoot(client);
            enable(client, v2);
        }
        run.printer().line("Authentication Enabled");
        return ExitCode.OK;
    }

    static ExitCode disableAuth(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "auth disable command does not accept any arguments");
        run.client().call(AuthDisableRequest.getDefaultInstance(), AuthDisableResponse.class);
        run.printer().line("Authentication Disabled");
        if (V2Access.has(run, Fact.V2_AUTH)) {
            run.printer()
                    .warn("This changed v3. v2 authentication is unchanged, so v3 now admits only v2's root user."
                            + " To open both, also run: ETCDCTL_API=2 etcdctl -u root auth disable");
        }
        return ExitCode.OK;
    }

    static ExitCode authStatus(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "auth status command does not accept any arguments");
        var status = run.client().call(AuthStatusRequest.getDefaultInstance(), AuthStatusResponse.class);
        Printer out = run.printer();
        out.response(
                status,
                () -> out.line("Authentication Status: " + status.getEnabled() + "\nAuthRevision: "
                        + status.getAuthRevision()),
                () -> {
                    out.header(status.getHeader());
                    out.field("Enabled", status.getEnabled());
                    out.unsigned("AuthRevision", status.getAuthRevision());
                });
        if (!status.getEnabled() && V2Access.has(run, Fact.V2_AUTH)) {
            out.warn("This is v3's status. Authentication is enabled in v2, so v3 admits only v2's root user.");
        }
        return ExitCode.OK;
    }

    /// The only argument, which names a user or role.
    static String name(Invocation run, String missing) throws CommandFailure {
        run.expect(1, 1, missing);
        return text(run, 0);
    }

    static String text(Invocation run, int position) throws CommandFailure {
        return GoText.requireText(run.words().get(position), "names and passwords");
    }

    static void names(Printer out, ResponseHeader header, String field, List<String> names) {
        out.header(header);
        out.line("\"" + field + "\" :"
                + names.stream().map(name -> " " + GoText.quote(name)).collect(Collectors.joining()));
    }

    private static void enable(V3Client client, @Nullable V2Closure v2)
            throws CommandFailure, CallFailure, InterruptedException {
        if (v2 == null) {
            client.call(AuthEnableRequest.getDefaultInstance(), AuthEnableResponse.class);
        } else {
            v2.enable();
        }
    }

    private static void grantRoot(V3Client client) throws CallFailure, InterruptedException {
        try {
            client.call(AuthRoleAddRequest.newBuilder().setName("root").build(), AuthRoleAddResponse.class);
        } catch (CallFailure e) {
            if (!e.is("etcdserver: role name already exists")) {
                throw e;
            }
        }
        var grant = AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root");
        client.call(grant.build(), AuthUserGrantRoleResponse.class);
    }

    private static String readPassword(Invocation run, String name) throws CommandFailure {
        Host host = run.host();
        boolean ask = run.line().isSet(StandardCommands.ASK_PASSWORD);
        String password = ask
                ? host.secret("Password of " + name + ": ")
                : Objects.requireNonNullElse(GoText.readLine(host.in()), "").strip();
        if (password.isEmpty()) {
            throw Invocation.usage("empty password");
        }
        if (ask && !password.equals(host.secret("Type password of " + name + " again for confirmation: "))) {
            throw Invocation.usage("given passwords are different");
        }
        return GoText.requireText(password, "the password");
    }
}
