package io.muster.keyspace.access;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A requested change of users, roles or the switch of access control. In each `passwordHash`, an empty
/// string means that no password was given. Source: `auth_api.md` of etcd 2.3.
public sealed interface AccessChange {
    /// Creates a user. Without roles, this changes the password of an existing user.
    ///
    /// @param roles null when absent from the request
    record PutUser(
            String name, String passwordHash, @Nullable List<String> roles) implements AccessChange {
        public PutUser {
            roles = roles == null ? null : List.copyOf(roles);
        }
    }

    /// Changes an existing user. If one grant or revocation is rejected, nothing changes.
    record UpdateUser(String name, String passwordHash, List<String> grant, List<String> revoke)
            implements AccessChange {
        public UpdateUser {
            grant = List.copyOf(grant);
            revoke = List.copyOf(revoke);
        }
    }

    record DeleteUser(String name) implements AccessChange {}

    record CreateRole(Role role) implements AccessChange {}

    /// Changes an existing role. If a grant is rejected, nothing changes.
    record UpdateRole(String name, Permissions grant, Permissions revoke) implements AccessChange {}

    record DeleteRole(String name) implements AccessChange {}

    /// Switches access control on, and creates the guest role if it does not exist.
    record Enable() implements AccessChange {}

    record Disable() implements AccessChange {}
}
