package io.muster.keyspace.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/// The decision on a change, by etcd's rules, in its order and words. Source: `auth_api.md` of etcd 2.3; the
/// order follows its recorded responses.
///
/// @param access the state after the decision; unchanged if the change is rejected
public record AccessDecision(Access access, AccessVerdict verdict) {
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    /// Decides a change.
    public static AccessDecision on(AccessChange change, Access access) {
        return switch (change) {
            case AccessChange.PutUser put -> putUser(put, access);
            case AccessChange.UpdateUser update -> updateUser(update, access);
            case AccessChange.DeleteUser delete -> deleteUser(delete.name(), access);
            case AccessChange.CreateRole create -> createRole(create.role(), access);
            case AccessChange.UpdateRole update -> updateRole(update, access);
            case AccessChange.DeleteRole delete -> deleteRole(delete.name(), access);
            case AccessChange.Enable _ -> enable(access);
            case AccessChange.Disable _ ->
                access.enabled() ? done(access.switchedTo(false)) : refused(access, CONFLICT, "already disabled");
        };
    }

    private static AccessDecision putUser(AccessChange.PutUser put, Access access) {
        User user = new User(put.name(), put.passwordHash(), put.roles()).complete();
        boolean exists = access.users().containsKey(put.name());
        boolean namesRoles = put.roles() != null && !put.roles().isEmpty();
        if (exists && !namesRoles) {
            return updateUser(
                    new AccessChange.UpdateUser(put.name(), put.passwordHash(), List.of(), List.of()), access);
        }
        if (put.passwordHash().isEmpty()) {
            return refused(access, BAD_REQUEST, "Cannot create user " + put.name() + " with an empty password");
        }
        if (exists) {
            return refused(access, CONFLICT, "User " + put.name() + " already exists.");
        }
        // As in etcd, the response to a request with roles is that for an existing user.
        return new AccessDecision(access.with(user), new AccessVerdict.UserIs(user, !namesRoles));
    }

    private static AccessDecision updateUser(AccessChange.UpdateUser update, Access access) {
        Optional<User> known = access.user(update.name());
        if (known.isEmpty()) {
            return new AccessDecision(access, AccessVerdict.noSuchUser(update.name()));
        }
        User old = known.get();
        TreeSet<String> roles = new TreeSet<>(NameOrder.BY_CODE_POINT);
        roles.addAll(old.roleNames());
        for (String role : update.grant()) {
            if (!roles.add(role)) {
                return refused(access, CONFLICT, "Granting duplicate role " + role + " for user " + old.name());
            }
        }
        for (String role : update.revoke()) {
            if (!roles.remove(role)) {
                return refused(access, CONFLICT, "Revoking ungranted role " + role + " for user " + old.name());
            }
        }
        String hash = update.passwordHash().isEmpty() ? old.passwordHash() : update.passwordHash();
        User changed = new User(old.name(), hash, List.copyOf(roles));
        if (changed.equals(old)) {
            return refused(access, BAD_REQUEST, "User not updated. Use grant/revoke/password to update the user.");
        }
        return new AccessDecision(access.with(changed), new AccessVerdict.UserIs(changed, false));
    }

    private static AccessDecision deleteUser(String name, Access access) {
        if (access.enabled() && name.equals(User.ROOT)) {
            return refused(access, FORBIDDEN, "Cannot delete root user while auth is enabled.");
        }
        return access.users().containsKey(name)
                ? done(access.withoutUser(name))
                : refused(access, NOT_FOUND, "User " + name + " does not exist");
    }

    private static AccessDecision createRole(Role role, Access access) {
        if (role.name().equals(Role.ROOT)) {
            return isRootRole(access);
        }
        return access.roles().containsKey(role.name())
                ? refused(access, CONFLICT, "Role " + role.name() + " already exists.")
                : new AccessDecision(access.with(role), new AccessVerdict.RoleIs(role, true));
    }

    private static AccessDecision updateRole(AccessChange.UpdateRole update, Access access) {
        if (update.name().equals(Role.ROOT)) {
            return isRootRole(access);
        }
        Role old = access.roles().get(update.name());
        if (old == null) {
            return new AccessDecision(access, AccessVerdict.noSuchRole(update.name()));
        }
        List<String> duplicates = new ArrayList<>();
        Permissions granted = old.permissions().with(update.grant(), duplicates::add);
        if (!duplicates.isEmpty()) {
            return refused(access, CONFLICT, "Granting duplicate " + duplicates.getFirst());
        }
        Role changed = new Role(old.name(), granted.without(update.revoke()));
        return changed.equals(old)
                ? refused(access, BAD_REQUEST, "Role not updated. Use grant/revoke to update the role.")
                : new AccessDecision(access.with(changed), new AccessVerdict.RoleIs(changed, false));
    }

    private static AccessDecision deleteRole(String name, Access access) {
        if (name.equals(Role.ROOT)) {
            return isRootRole(access);
        }
        return access.roles().containsKey(name)
                ? done(access.withoutRole(name))
                : refused(access, NOT_FOUND, "Role " + name + " doesn't exist.");
    }

    private static AccessDecision enable(Access access) {
        if (access.enabled()) {
            return refused(access, CONFLICT, "already enabled");
        }
        if (!access.users().containsKey(User.ROOT)) {
            return refused(access, CONFLICT, "No root user available, please create one");
        }
        Access on = access.switchedTo(true);
        return done(on.roles().containsKey(Role.GUEST) ? on : on.with(Role.DEFAULT_GUEST));
    }

    private static AccessDecision isRootRole(Access access) {
        return refused(access, FORBIDDEN, "Cannot modify role root: is root role.");
    }

    private static AccessDecision done(Access access) {
        return new AccessDecision(access, new AccessVerdict.Done());
    }

    private static AccessDecision refused(Access access, int status, String why) {
        return new AccessDecision(access, AccessVerdict.refused(status, why));
    }
}
