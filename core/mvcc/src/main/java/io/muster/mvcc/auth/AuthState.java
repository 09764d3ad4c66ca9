package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.StoredUser;
import io.muster.grpc.log.V3Command;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.NoRows;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.TableReader;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Users, roles, simple tokens and whether auth is enabled. Immutable.
public final class AuthState {
    /// The name of the user that auth needs, and of the role that may do everything.
    public static final String ROOT = "root";

    static final AuthState EMPTY =
            new AuthState(false, 1, HashTreePMap.empty(), HashTreePMap.empty(), TokenTable.EMPTY, 0);

    /// The order of etcd's lists.
    static final Comparator<String> NAME_ORDER = Comparator.comparing(ByteString::copyFromUtf8, KeyRange.ORDER);

    private final boolean enabled;
    private final long revision;
    final PMap<String, StoredUser> users;
    final PMap<String, RoleRanges> roles;
    final TokenTable tokens;
    /// The size of users and roles, which is limited because they are in memory.
    final long bytes;

    /// The effect of an auth command.
    ///
    /// @param result a response without a header
    public record Change(AuthState state, Result<Message> result) {}

    AuthState(
            boolean enabled,
            long revision,
            PMap<String, StoredUser> users,
            PMap<String, RoleRanges> roles,
            TokenTable tokens,
            long bytes) {
        this.enabled = enabled;
        this.revision = revision;
        this.users = users;
        this.roles = roles;
        this.tokens = tokens;
        this.bytes = bytes;
    }

    public static AuthState load(TableReader tables) {
        return AuthRows.load(tables);
    }

    /// Writes the users and roles of another store into tables that have none. As in etcd, proofs of identity from
    /// before the auth revision are void.
    public static void write(Overlay tables, StoredAuth auth, List<StoredUser> users, List<StoredRole> roles) {
        AuthRows rows = new AuthRows(EMPTY, tables);
        // A store that never had a user or role has no rows.
        if (auth.getEnabled() || auth.getRevision() != EMPTY.revision) {
            rows.put(auth);
        }
        users.forEach(user -> rows.put(
                user.toBuilder().setPasswordRevision(auth.getRevision()).build()));
        roles.forEach(rows::put);
    }

    /// The same users and roles at another revision, which voids all earlier proofs of identity.
    public AuthState restartedAt(long newRevision, Overlay tables) {
        AuthRows rows = new AuthRows(this, tables);
        if (users.isEmpty() && roles.isEmpty() && !enabled) {
            rows.deleteSwitch();
        } else {
            rows.put(StoredAuth.newBuilder()
                    .setEnabled(enabled)
                    .setRevision(newRevision)
                    .build());
        }
        users.values()
                .forEach(user -> rows.put(user.toBuilder()
                        .setOptions(user.getOptions())
                        .setPasswordRevision(newRevision)
                        .build()));
        return rows.state();
    }

    public boolean enabled() {
        return enabled;
    }

    public boolean hasUsersOrRoles() {
        return !users.isEmpty() || !roles.isEmpty();
    }

    /// Starts at 1, and grows with each change of a user or role and when auth is disabled.
    public long revision() {
        return revision;
    }

    public @Nullable StoredUser user(String name) {
        return users.get(name);
    }

    public @Nullable StoredRole role(String name) {
        RoleRanges role = roles.get(name);
        return role == null ? null : role.stored();
    }

    public List<String> userNames() {
        return sorted(users.keySet());
    }

    public List<String> roleNames() {
        return sorted(roles.keySet());
    }

    /// The simple token with this digest. It may have expired, and its identity may be void.
    public @Nullable StoredToken token(ByteString digest) {
        return tokens.byDigest().get(digest);
    }

    /// Why the command's identity may not run it, nested transactions and the keys of leases included; null if it may.
    public @Nullable V3Error check(V3Command command, TableReader tables) {
        return isExempt(command.getIdentity()) ? null : check(command, tables, rights(command.getIdentity()));
    }

    /// Like [#check], for a log entry from the time when a permission with an empty start key granted its range.
    public @Nullable V3Error checkWithEmptyStartKeys(V3Command command, TableReader tables) {
        // The wider ranges are not cached, and permit everything that the others do.
        return check(command, tables) == null
                ? null
                : check(command, tables, rights(command.getIdentity()).withEmptyStartKeys());
    }

    /// Whether only a permission with an empty start key covers the command's own keys. It reads no table.
    public boolean needsEmptyStartKey(V3Command command) {
        return rights(command.getIdentity()).hasEmptyStartKey()
                && check(command, NoRows.INSTANCE) != null
                && checkWithEmptyStartKeys(command, NoRows.INSTANCE) == null;
    }

    private @Nullable V3Error check(V3Command command, TableReader tables, KeyRights keys) {
        Identity identity = command.getIdentity();
        if (isExempt(identity)) {
            return null;
        }
        if (command.getEtcdVersion() > 0) {
            boolean isCurrent = identity.getAuthRevision() >= revision;
            var etcd = new EtcdRights(keys, isRoot(identity), isCurrent, EtcdVersionField.versionOf(command), tables);
            return etcd.allow(command) ? null : V3Error.PERMISSION_DENIED;
        }
        V3Error error = checkUser(identity);
        if (error != null) {
            return error;
        }
        return isRoot(identity) || new CommandRights(keys, tables).allow(command) ? null : V3Error.PERMISSION_DENIED;
    }

    /// Why the identity may not read all keys of a range; null if it may.
    public @Nullable V3Error checkRead(Identity identity, KeyRange range) {
        V3Error error = checkUser(identity);
        if (error != null || isRoot(identity)) {
            return error;
        }
        return rights(identity).mayRead(range) ? null : V3Error.PERMISSION_DENIED;
    }

    /// Whether this user exists, and may put the key.
    public boolean mayWrite(String user, ByteString key) {
        Identity identity =
                Identity.newBuilder().setUser(user).setAuthRevision(revision()).build();
        return checkUser(identity) == null
                && (isRoot(identity) || rights(identity).mayWrite(KeyRange.single(key)));
    }

    /// Why the identity may not do what needs the root role; null if it may.
    public @Nullable V3Error checkRoot(Identity identity) {
        V3Error error = checkUser(identity);
        return error != null || isRoot(identity) ? error : V3Error.PERMISSION_DENIED;
    }

    /// Why the identity is not that of a current user; null if it is, or auth is disabled.
    public @Nullable V3Error checkUser(Identity identity) {
        if (isExempt(identity)) {
            return null;
        }
        if (identity.getUser().isEmpty()) {
            return V3Error.USER_EMPTY;
        }
        StoredUser user = users.get(identity.getUser());
        if (user == null) {
            return V3Error.PERMISSION_DENIED;
        }
        return identity.getAuthRevision() < user.getPasswordRevision() ? V3Error.AUTH_OLD_REVISION : null;
    }

    /// Applies a command that passed [#check].
    public Change apply(V3Command command, Overlay tables) {
        AuthRows rows = new AuthRows(this, tables);
        Result<Message> result = new AuthCommands(this, rows, command.getEtcdVersion() > 0).apply(command.getAuth());
        return new Change(result instanceof Result.Ok ? rows.state() : this, result);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof AuthState that
                && enabled == that.enabled
                && revision == that.revision
                && users.equals(that.users)
                && roles.equals(that.roles)
                && tokens.byDigest().equals(that.tokens.byDigest());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(revision);
    }

    private boolean isExempt(Identity identity) {
        return !enabled || identity.getRoot();
    }

    private boolean isRoot(Identity identity) {
        return isExempt(identity) || rolesOf(identity).contains(ROOT);
    }

    private KeyRights rights(Identity identity) {
        return new KeyRights(rolesOf(identity), roles);
    }

    private List<String> rolesOf(Identity identity) {
        return users.getOrDefault(identity.getUser(), StoredUser.getDefaultInstance())
                .getRolesList();
    }

    private static List<String> sorted(Collection<String> names) {
        return names.stream().sorted(NAME_ORDER).toList();
    }
}
