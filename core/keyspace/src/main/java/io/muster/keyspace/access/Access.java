package io.muster.keyspace.access;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The users, the roles and the switch of access control at one moment. Immutable, so any thread may read it
/// without a lock.
///
/// @param users by name, as they were stored; use [#user], which adds root's role
/// @param roles by name, except for the root role, which always exists
public record Access(boolean enabled, PSortedMap<String, User> users, PSortedMap<String, Role> roles) {
    /// The state of a new keyspace: access control is off and there are no users.
    public static final Access NONE =
            new Access(false, TreePMap.empty(NameOrder.BY_CODE_POINT), TreePMap.empty(NameOrder.BY_CODE_POINT));

    public static Access of(boolean enabled, List<User> users, List<Role> roles) {
        Access access = NONE.switchedTo(enabled);
        for (User user : users) {
            access = access.with(user);
        }
        for (Role role : roles) {
            access = access.with(role);
        }
        return access;
    }

    public Optional<User> user(String name) {
        return Optional.ofNullable(users.get(name)).map(User::complete);
    }

    /// Whether access control is on, and this user has the root role.
    public boolean isRoot(String name) {
        return enabled
                && user(name)
                        .filter(user -> user.roleNames().contains(Role.ROOT))
                        .isPresent();
    }

    public Optional<Role> role(String name) {
        return name.equals(Role.ROOT) ? Optional.of(Role.ROOT_ROLE) : Optional.ofNullable(roles.get(name));
    }

    /// The users in a listing, by name. Like keys, those whose names begin with `_` are omitted.
    public List<User> listedUsers() {
        return users.values().stream()
                .filter(user -> isListed(user.name()))
                .map(User::complete)
                .toList();
    }

    /// The roles in a listing, by name, including the root role. Like keys, those whose names begin with `_`
    /// are omitted.
    public List<Role> listedRoles() {
        return roles.plus(Role.ROOT, Role.ROOT_ROLE).values().stream()
                .filter(role -> isListed(role.name()))
                .toList();
    }

    /// Whether one of the user's roles allows the access. The caller must check whether access control is on.
    ///
    /// @param path the key as the client wrote it, including a slash at its end
    /// @param recursive whether the request also concerns everything below the key
    public boolean allows(User user, String path, boolean writes, boolean recursive) {
        for (String name : user.roleNames()) {
            Role role = name.equals(Role.ROOT) ? Role.ROOT_ROLE : roles.get(name);
            if (role != null && role.allows(path, writes, recursive)) {
                return true;
            }
        }
        return false;
    }

    /// Whether the guest role allows the access. As in etcd, guests need no `*` for keys below the given one.
    ///
    /// @param path the key as the client wrote it, including a slash at its end
    public boolean allowsGuest(String path, boolean writes) {
        Role guest = roles.get(Role.GUEST);
        return guest != null && guest.allows(path, writes, false);
    }

    /// Whether a role allows the access on purpose: one of the user's, or the guest role by a pattern other than its
    /// default for all keys. This does not depend on whether access control is on.
    ///
    /// @param user empty for a guest
    public boolean grants(Optional<User> user, String path, boolean writes, boolean recursive) {
        Stream<Role> own = user.stream()
                .flatMap(known -> known.roleNames().stream())
                .filter(name -> !name.equals(Role.GUEST))
                .flatMap(name -> role(name).stream());
        Stream<Role> guest = role(Role.GUEST).stream()
                .map(role -> new Role(Role.GUEST, role.permissions().without(Permissions.ALL_IN_ANY_SPELLING)));
        return Stream.concat(own, guest).anyMatch(role -> role.allows(path, writes, recursive));
    }

    /// Whether requests without credentials may read or write any key.
    public boolean admitsGuests() {
        Role guest = roles.get(Role.GUEST);
        return guest != null
                && Stream.of(guest.permissions().read(), guest.permissions().write())
                        .anyMatch(paths -> paths != null && !paths.isEmpty());
    }

    Access switchedTo(boolean on) {
        return new Access(on, users, roles);
    }

    Access with(User user) {
        return new Access(enabled, users.plus(user.name(), user), roles);
    }

    Access withoutUser(String name) {
        return new Access(enabled, users.minus(name), roles);
    }

    Access with(Role role) {
        return new Access(enabled, users, roles.plus(role.name(), role));
    }

    Access withoutRole(String name) {
        return new Access(enabled, users, roles.minus(name));
    }

    private static boolean isListed(String name) {
        return !name.startsWith("_");
    }
}
