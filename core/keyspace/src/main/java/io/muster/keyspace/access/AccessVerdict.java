package io.muster.keyspace.access;

/// The decision on an [AccessChange].
public sealed interface AccessVerdict {
    /// The change was made, and the response is empty.
    record Done() implements AccessVerdict {}

    /// The user was created or changed.
    record UserIs(User user, boolean created) implements AccessVerdict {}

    /// The role was created or changed.
    record RoleIs(Role role, boolean created) implements AccessVerdict {}

    /// The change was rejected.
    ///
    /// @param status the HTTP status of the response
    /// @param message the reason, in etcd's words
    record Refused(int status, String message) implements AccessVerdict {}

    /// No user has this name.
    static Refused noSuchUser(String name) {
        return refused(404, "User " + name + " does not exist.");
    }

    /// No role has this name.
    static Refused noSuchRole(String name) {
        return refused(404, "Role " + name + " does not exist.");
    }

    /// A rejection whose message begins as in etcd.
    static Refused refused(int status, String why) {
        return new Refused(status, "auth: " + why);
    }
}
