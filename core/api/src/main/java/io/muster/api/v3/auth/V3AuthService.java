package io.muster.api.v3.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.api.Dialect;
import io.muster.api.Emulation;
import io.muster.api.Passwords;
import io.muster.api.v3.call.Requires;
import io.muster.api.v3.call.ReservedCalls;
import io.muster.api.v3.call.V3Call;
import io.muster.api.v3.call.V3Context;
import io.muster.api.v3.call.V3Gate;
import io.muster.api.v3.call.V3Method;
import io.muster.api.v3.call.V3Policy;
import io.muster.api.v3.call.V3Service;
import io.muster.grpc.V2Report;
import io.muster.grpc.log.AuthCommand;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AuthDisableRequest;
import io.muster.grpc.v3.AuthDisableResponse;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthEnableResponse;
import io.muster.grpc.v3.AuthRoleAddRequest;
import io.muster.grpc.v3.AuthRoleAddResponse;
import io.muster.grpc.v3.AuthRoleDeleteRequest;
import io.muster.grpc.v3.AuthRoleDeleteResponse;
import io.muster.grpc.v3.AuthRoleGetRequest;
import io.muster.grpc.v3.AuthRoleGetResponse;
import io.muster.grpc.v3.AuthRoleGrantPermissionRequest;
import io.muster.grpc.v3.AuthRoleGrantPermissionResponse;
import io.muster.grpc.v3.AuthRoleListRequest;
import io.muster.grpc.v3.AuthRoleListResponse;
import io.muster.grpc.v3.AuthRoleRevokePermissionRequest;
import io.muster.grpc.v3.AuthRoleRevokePermissionResponse;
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
import io.muster.grpc.v3.AuthenticateRequest;
import io.muster.grpc.v3.AuthenticateResponse;
import io.muster.grpc.v3.Permission;
import io.muster.keyspace.condition.BackgroundJob;
import io.muster.member.users.CopiesInV2;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.auth.AuthState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `etcdserverpb.Auth`.
public final class V3AuthService implements V3Service {
    private static final Logger LOG = LoggerFactory.getLogger(V3AuthService.class);

    private final V3Context context;
    private final V3Policy policy;
    private final V3Passwords passwords;
    private final CredentialGate gate;
    private boolean v2Open;
    private boolean v2Closed;

    public V3AuthService(V3Context context, V3Policy policy) {
        this.context = context;
        this.policy = policy;
        this.passwords = new V3Passwords(
                new Passwords(context.log()::now, context.settings().bcryptCost()),
                () -> policy.version().isAtLeast(Dialect.V3_6));
        TokenIssuer simple = new SimpleTokens(context, passwords.passwords()::newSecret);
        // A JWT's claims cannot name a v2 user.
        this.gate = new CredentialGate(context, policy, tokens(context, simple), simple);
    }

    public V3Gate gate() {
        return gate;
    }

    @Override
    public List<V3Method<?, ?>> methods() {
        return List.of(
                method(
                        AuthEnableRequest.getDefaultInstance(),
                        AuthEnableResponse.getDefaultInstance(),
                        Requires.ROOT,
                        this::enable),
                change(
                        AuthDisableRequest.getDefaultInstance(),
                        AuthDisableResponse.getDefaultInstance(),
                        AuthCommand.Builder::setDisable),
                change(
                        AuthUserDeleteRequest.getDefaultInstance(),
                        AuthUserDeleteResponse.getDefaultInstance(),
                        AuthCommand.Builder::setUserDelete),
                change(
                        AuthUserGrantRoleRequest.getDefaultInstance(),
                        AuthUserGrantRoleResponse.getDefaultInstance(),
                        AuthCommand.Builder::setUserGrantRole),
                change(
                        AuthUserRevokeRoleRequest.getDefaultInstance(),
                        AuthUserRevokeRoleResponse.getDefaultInstance(),
                        AuthCommand.Builder::setUserRevokeRole),
                change(
                        AuthRoleAddRequest.getDefaultInstance(),
                        AuthRoleAddResponse.getDefaultInstance(),
                        AuthCommand.Builder::setRoleAdd),
                change(
                        AuthRoleDeleteRequest.getDefaultInstance(),
                        AuthRoleDeleteResponse.getDefaultInstance(),
                        AuthCommand.Builder::setRoleDelete),
                method(
                        AuthRoleGrantPermissionRequest.getDefaultInstance(),
                        AuthRoleGrantPermissionResponse.getDefaultInstance(),
                        Requires.ROOT,
                        this::grantPermission),
                change(
                        AuthRoleRevokePermissionRequest.getDefaultInstance(),
                        AuthRoleRevokePermissionResponse.getDefaultInstance(),
                        AuthCommand.Builder::setRoleRevokePermission),
                method(
                        AuthenticateRequest.getDefaultInstance(),
                        AuthenticateResponse.getDefaultInstance(),
                        Requires.NOTHING,
                        this::authenticate),
                method(
                        AuthUserAddRequest.getDefaultInstance(),
                        AuthUserAddResponse.getDefaultInstance(),
                        Requires.ROOT,
                        this::addUser),
                method(
                        AuthUserChangePasswordRequest.getDefaultInstance(),
                        AuthUserChangePasswordResponse.getDefaultInstance(),
                        Requires.ROOT,
                        this::changePassword),
                method(
                        AuthStatusRequest.getDefaultInstance(),
                        AuthStatusResponse.getDefaultInstance(),
                        Requires.ROOT,
                        (_, call) -> status(call)),
                list(
                        AuthUserListRequest.getDefaultInstance(),
                        AuthUserListResponse.getDefaultInstance(),
                        auth -> AuthUserListResponse.newBuilder()
                                .addAllUsers(auth.userNames())
                                .build()),
                list(
                        AuthRoleListRequest.getDefaultInstance(),
                        AuthRoleListResponse.getDefaultInstance(),
                        auth -> AuthRoleListResponse.newBuilder()
                                .addAllRoles(auth.roleNames())
                                .build()),
                method(
                        AuthUserGetRequest.getDefaultInstance(),
                        AuthUserGetResponse.getDefaultInstance(),
                        Requires.USER,
                        this::getUser),
                method(
                        AuthRoleGetRequest.getDefaultInstance(),
                        AuthRoleGetResponse.getDefaultInstance(),
                        Requires.USER,
                        this::getRole));
    }

    @Override
    public void tick() {
        boolean enabled = context.log().state().auth().enabled();
        boolean servesV2 = enabled && policy.servesV2().getAsBoolean();
        boolean closed = enabled && !servesV2 && policy.emulation().get().v2() == Emulation.V2Api.UNTIL_V3_AUTH;
        if (closed && !v2Closed) {
            LOG.warn(
                    "the v2 API is closed, because v3 authentication does not protect it and it has never been used; set --enable-v2=true to serve it");
        }
        v2Closed = closed;
        boolean open = servesV2
                && !context.member().isPartial()
                && !context.member().access().enabled();
        if (open && !v2Open) {
            LOG.warn("v3 authentication does not protect the v2 keys, which every client can read and write; set"
                    + " --enable-v2=false, or enable v2 authentication");
        }
        v2Open = open;
    }

    @Override
    public void close() {
        passwords.passwords().close();
    }

    private CompletableFuture<Result<Message>> enable(AuthEnableRequest request, V3Call call) {
        var enabled = propose(AuthCommand.newBuilder().setEnable(request), call);
        return call.client().wantsV2Report()
                ? enabled.thenCompose(result -> result.then(response ->
                        new V2Poll(context).report().thenApply(report -> Result.of(report.addTo(response)))))
                : enabled;
    }

    private CompletableFuture<Result<AuthenticateResponse>> authenticate(AuthenticateRequest request, V3Call call) {
        return new PasswordLogin(context, gate, passwords)
                .token(request, call.client())
                .thenApply(result -> result.map(token ->
                        AuthenticateResponse.newBuilder().setToken(token).build()));
    }

    // These two copy field by field, so that neither the password nor an unknown field reaches the log.
    private CompletableFuture<Result<Message>> addUser(AuthUserAddRequest request, V3Call call) {
        var user = AuthUserAddRequest.newBuilder().setName(request.getName()).setOptions(request.getOptions());
        CompletableFuture<Result<String>> hashed = request.getOptions().getNoPassword()
                ? CompletableFuture.completedFuture(Result.of(""))
                : passwords.hash(request.getPassword(), request.getHashedPassword());
        return hashed.thenCompose(result ->
                result.then(hash -> propose(AuthCommand.newBuilder().setUserAdd(user.setHashedPassword(hash)), call)));
    }

    private CompletableFuture<Result<Message>> changePassword(AuthUserChangePasswordRequest request, V3Call call) {
        var user = AuthUserChangePasswordRequest.newBuilder().setName(request.getName());
        return passwords
                .hash(request.getPassword(), request.getHashedPassword())
                .thenCompose(result -> result.then(hash ->
                        propose(AuthCommand.newBuilder().setUserChangePassword(user.setHashedPassword(hash)), call)));
    }

    // etcd 3.4 accepts any range.
    private CompletableFuture<Result<Message>> grantPermission(AuthRoleGrantPermissionRequest request, V3Call call) {
        var granted = request.getPerm();
        boolean invalid = granted.getKey().isEmpty()
                || KeyRange.of(granted.getKey(), granted.getRangeEnd()).isEmpty();
        return request.hasPerm() && invalid && policy.version() != Dialect.V3_4
                ? CompletableFuture.completedFuture(V3Error.INVALID_AUTH_MANAGEMENT.result())
                : propose(AuthCommand.newBuilder().setRoleGrantPermission(request), call);
    }

    private CompletableFuture<Result<AuthStatusResponse>> status(V3Call call) {
        Function<AuthState, Result<AuthStatusResponse>> query = auth -> Result.of(AuthStatusResponse.newBuilder()
                .setEnabled(auth.enabled())
                .setAuthRevision(auth.revision())
                .build());
        return policy.makesPublic(V3Policy.AUTH_STATUS)
                ? context.log().linearize().thenApply(ready -> ready.flatMap(state -> query.apply(state.auth())))
                : read(call, _ -> false, query);
    }

    private CompletableFuture<Result<AuthUserGetResponse>> getUser(AuthUserGetRequest request, V3Call call) {
        return read(call, caller -> caller.getName().equals(request.getName()), auth -> {
            StoredUser user = auth.user(request.getName());
            return user == null
                    ? V3Error.USER_NOT_FOUND.result()
                    : Result.of(AuthUserGetResponse.newBuilder()
                            .addAllRoles(user.getRolesList())
                            .build());
        });
    }

    private CompletableFuture<Result<AuthRoleGetResponse>> getRole(AuthRoleGetRequest request, V3Call call) {
        return read(call, caller -> caller.getRolesList().contains(request.getRole()), auth -> {
            StoredRole role = auth.role(request.getRole());
            return role == null
                    ? V3Error.ROLE_NOT_FOUND.result()
                    : Result.of(AuthRoleGetResponse.newBuilder()
                            .addAllPerm(permissions(role))
                            .build());
        });
    }

    // From 3.5 on, etcd reports what the root role may do instead of what it was granted.
    private List<Permission> permissions(StoredRole role) {
        return role.getName().equals(AuthState.ROOT) && policy.version() != Dialect.V3_4
                ? List.of(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build())
                : role.getPermissionsList();
    }

    /// @param isOwn whether a user without the root role may read it
    private <A extends Message> CompletableFuture<Result<A>> read(
            V3Call call, Predicate<StoredUser> isOwn, Function<AuthState, Result<A>> query) {
        return context.log()
                .linearize()
                .thenApply(ready -> ready.flatMap(state -> {
                    AuthState auth = state.auth();
                    StoredUser caller = auth.user(call.identity().getUser());
                    V3Error denied = context.check(
                            call.identity(), caller != null && isOwn.test(caller) ? Requires.USER : Requires.ROOT);
                    if (denied != null) {
                        return denied.result();
                    }
                    return query.apply(auth);
                }));
    }

    private CompletableFuture<Result<Message>> propose(AuthCommand.Builder command, V3Call call) {
        Emulation mode = policy.emulation().get();
        V3Error closed = ReservedCalls.refusal(call, context.member());
        if (closed != null) {
            return CompletableFuture.completedFuture(closed.result());
        }
        List<String> notices = new CopyOnWriteArrayList<>();
        return new CopiesInV2(context.member(), mode.dual(), mode.v2() == Emulation.V2Api.SERVED, notices::add)
                .change(
                        command,
                        () -> context.propose(V3Command.newBuilder().setAuth(command), call.identity(), Message.class))
                .thenApply(result -> {
                    notices.forEach(notice -> LOG.info("{}", notice));
                    return notices.isEmpty() ? result : result.map(response -> V2Report.withNotices(response, notices));
                });
    }

    private <Q extends Message> V3Method<Q, Message> change(
            Q request, Message response, BiConsumer<AuthCommand.Builder, Q> kind) {
        return method(request, response, Requires.ROOT, (change, call) -> {
            var command = AuthCommand.newBuilder();
            kind.accept(command, change);
            return propose(command, call);
        });
    }

    private V3Method<Message, Message> list(Message request, Message response, Function<AuthState, Message> query) {
        return method(
                request,
                response,
                Requires.ROOT,
                (_, call) -> read(call, _ -> false, auth -> Result.of(query.apply(auth))));
    }

    /// A method that is named after its request, and whose responses get a header.
    private <Q extends Message, A extends Message> V3Method<Q, Message> method(
            Q request,
            Message response,
            Requires requires,
            BiFunction<Q, V3Call, CompletableFuture<Result<A>>> handler) {
        String name = request.getDescriptorForType().getName().replaceAll("^Auth(?=User|Role)|Request$", "");
        var header = response.getDescriptorForType().findFieldByName("header");
        return V3Method.unary("etcdserverpb.Auth/" + name, request, response, requires, (given, call) -> handler.apply(
                        given, call)
                .thenApply(result -> result.map(bare ->
                        bare.toBuilder().setField(header, context.header()).build())));
    }

    private static TokenIssuer tokens(V3Context context, TokenIssuer simple) {
        try {
            return switch (TokenOptions.read(context.settings().authToken())) {
                case TokenOptions.NoTokens _ -> TokenIssuer.NONE;
                case TokenOptions.SimpleType _ -> simple;
                case TokenOptions.JwtType jwt -> new JwtTokens(context, jwt);
            };
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "the files of --auth-token have become unusable, so v3 tokens are rejected until a restart: {}",
                    e.getMessage());
            context.job(BackgroundJob.AUTH_TOKEN)
                    .failedSeverely(
                            "the files of --auth-token have become unusable, so v3 tokens are rejected",
                            "restore them, and restart the member");
            return TokenIssuer.NONE;
        }
    }
}
