package io.muster.keyspace.access;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user of the keyspace.
///
/// @param passwordHash in bcrypt's format, including the salt
/// @param roles the names of roles, which need not exist; null when they were never set, which responses show
///     as `null`
public record User(
        String name, String passwordHash, @Nullable List<String> roles) {
    /// The user that must exist before access control can be switched on.
    public static final String ROOT = "root";

    public User {
        roles = roles == null ? null : List.copyOf(roles);
    }

    /// The names of the roles; empty when they were never set.
    public List<String> roleNames() {
        return roles == null ? List.of() : roles;
    }

    /// This user. If it is root, it always has the root role.
    User complete() {
        if (!name.equals(ROOT) || roleNames().contains(Role.ROOT)) {
            return this;
        }
        List<String> completed = new ArrayList<>(roleNames());
        completed.add(Role.ROOT);
        return new User(name, passwordHash, completed);
    }
}
