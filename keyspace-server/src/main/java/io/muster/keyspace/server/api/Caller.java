package io.muster.keyspace.server.api;

/// The sender of a request, as access control sees it.
sealed interface Caller {
    /// A sender without credentials.
    record Guest() implements Caller {}

    /// A sender that has proven its password or certificate.
    ///
    /// @param passwordHash the user's password hash at that time; after a change of the password, this proof
    ///     is void
    record Known(String name, String passwordHash) implements Caller {}

    /// A sender with wrong credentials.
    record Stranger() implements Caller {}

    Caller GUEST = new Guest();
    Caller STRANGER = new Stranger();
}
