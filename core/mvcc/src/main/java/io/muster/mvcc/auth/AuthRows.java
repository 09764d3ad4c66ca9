package io.muster.mvcc.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.muster.grpc.log.StoredAuth;
import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredToken;
import io.muster.grpc.log.StoredUser;
import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.Overlay;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/// Changes [Table#AUTH] and an [AuthState] together. A row's key is a letter for its kind, then the name or digest.
final class AuthRows {
    private static final byte SWITCH = 'a';
    private static final byte ROLE = 'r';
    private static final byte TOKEN = 't';
    private static final byte USER = 'u';

    /// The estimated memory of a user, role or permission besides its bytes.
    private static final int OVERHEAD = 256;

    private final Overlay tables;
    private boolean enabled;
    private long revision;
    private PMap<String, StoredUser> users;
    private PMap<String, RoleRanges> roles;
    private TokenTable tokens;
    private long bytes;

    AuthRows(AuthState state, Overlay tables) {
        this.tables = tables;
        this.enabled = state.enabled();
        this.revision = state.revision();
        this.users = state.users;
        this.roles = state.roles;
        this.tokens = state.tokens;
        this.bytes = state.bytes;
    }

    static AuthState load(TableReader tables) {
        AuthRows rows = new AuthRows(AuthState.EMPTY, new Overlay(tables));
        try (Cursor cursor = tables.scan(Table.AUTH, new byte[0], null)) {
            while (cursor.next()) {
                switch (cursor.key()[0]) {
                    case SWITCH -> rows.put(StoredAuth.parseFrom(cursor.value()));
                    case ROLE -> rows.put(StoredRole.parseFrom(cursor.value()));
                    case TOKEN -> rows.put(StoredToken.parseFrom(cursor.value()));
                    case USER -> rows.put(StoredUser.parseFrom(cursor.value()));
                    default -> throw new InvalidProtocolBufferException("unknown kind of row: " + cursor.key()[0]);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            throw DamagedStoreException.ofRows("the v3 users and roles are malformed", e);
        }
        return rows.state();
    }

    AuthState state() {
        return new AuthState(enabled, revision, users, roles, tokens, bytes);
    }

    TokenTable tokens() {
        return tokens;
    }

    void put(StoredAuth auth) {
        enabled = auth.getEnabled();
        revision = auth.getRevision();
        tables.put(Table.AUTH, key(SWITCH, ""), auth.toByteArray());
    }

    void put(StoredUser user) {
        bytes += size(user) - size(users.get(user.getName()));
        users = users.plus(user.getName(), user);
        tables.put(Table.AUTH, key(USER, user.getName()), user.toByteArray());
    }

    void put(StoredRole role) {
        RoleRanges old = roles.get(role.getName());
        bytes += size(role) - (old == null ? 0 : size(old.stored()));
        roles = roles.plus(role.getName(), RoleRanges.of(role));
        tables.put(Table.AUTH, key(ROLE, role.getName()), role.toByteArray());
    }

    void put(StoredToken token) {
        tokens = tokens.plus(token);
        tables.put(Table.AUTH, key(TOKEN, token.getDigest()), token.toByteArray());
    }

    /// Returns to the revision of a store that never had a user or role.
    void deleteSwitch() {
        revision = AuthState.EMPTY.revision();
        tables.delete(Table.AUTH, key(SWITCH, ""));
    }

    void delete(StoredUser user) {
        bytes -= size(user);
        users = users.minus(user.getName());
        tables.delete(Table.AUTH, key(USER, user.getName()));
    }

    void delete(StoredRole role) {
        bytes -= size(role);
        roles = roles.minus(role.getName());
        tables.delete(Table.AUTH, key(ROLE, role.getName()));
    }

    void delete(StoredToken token) {
        tokens = tokens.minus(token.getDigest());
        tables.delete(Table.AUTH, key(TOKEN, token.getDigest()));
    }

    private static long size(@Nullable StoredUser user) {
        return user == null ? 0 : user.getSerializedSize() + (1L + user.getRolesCount()) * OVERHEAD;
    }

    private static long size(StoredRole role) {
        return role.getSerializedSize() + (1L + role.getPermissionsCount()) * OVERHEAD;
    }

    private static byte[] key(byte kind, String name) {
        return key(kind, ByteString.copyFromUtf8(name));
    }

    private static byte[] key(byte kind, ByteString name) {
        return ByteString.copyFrom(new byte[] {kind}).concat(name).toByteArray();
    }
}
