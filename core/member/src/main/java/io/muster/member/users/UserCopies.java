package io.muster.member.users;

import io.muster.grpc.log.StoredRole;
import io.muster.grpc.log.StoredUser;
import io.muster.keyspace.access.Access;
import io.muster.keyspace.access.Role;
import io.muster.keyspace.access.User;
import io.muster.member.MemberStores;
import io.muster.mvcc.auth.AuthState;
import java.util.List;

/// Compares the users and roles of the two APIs at one moment.
public record UserCopies(Access v2, AuthState v3) {
    /// This loads the v3 store.
    public static UserCopies of(MemberStores member) {
        return new UserCopies(member.access(), member.v3().state().auth());
    }

    /// Whether a user is the same in both APIs.
    public boolean hasSharedUser() {
        return v2.users().values().stream().anyMatch(this::isShared);
    }

    /// Whether a name has a different password in each API.
    public boolean hasNamesakes() {
        return v2.users().values().stream().anyMatch(user -> v3.user(user.name()) != null && !isShared(user));
    }

    /// Whether no step has shown which API is meant. That is also true without any user.
    public boolean isUndecided() {
        return v2HasOnlyCopies() && v3HasOnlyCopies();
    }

    /// Whether v2 has no user, role or grant of its own, and has not been closed to guests.
    public boolean v2HasOnlyCopies() {
        return (!v2.enabled() || Role.DEFAULT_GUEST.equals(v2.roles().get(Role.GUEST)))
                && v2.users().values().stream()
                        .allMatch(user -> isShared(user) && isPlain(user.name(), user.roleNames()))
                && v2.roles().values().stream()
                        .allMatch(role -> role.equals(Role.DEFAULT_GUEST)
                                || (role.permissions().isEmpty() && v3.role(role.name()) != null));
    }

    /// The same for v3. Its authentication counts as a copy only while v2's would protect it.
    public boolean v3HasOnlyCopies() {
        return (v2.enabled() || !v3.enabled())
                && v3.userNames().stream().allMatch(this::isCopiedUser)
                && v3.roleNames().stream().allMatch(this::isCopiedRole);
    }

    /// Whether this user is the same in both APIs.
    boolean isShared(String name) {
        return v2.user(name).filter(this::isShared).isPresent();
    }

    private boolean isCopiedUser(String name) {
        StoredUser user = v3.user(name);
        return user != null && isPlain(name, user.getRolesList()) && isShared(name);
    }

    private boolean isCopiedRole(String name) {
        StoredRole role = v3.role(name);
        return role != null && role.getPermissionsCount() == 0 && v2.roles().containsKey(name);
    }

    private boolean isShared(User user) {
        StoredUser other = v3.user(user.name());
        return other != null && other.getPassword().toStringUtf8().equals(user.passwordHash());
    }

    private static boolean isPlain(String user, List<String> roles) {
        return roles.isEmpty() || (user.equals(User.ROOT) && roles.equals(List.of(Role.ROOT)));
    }
}
