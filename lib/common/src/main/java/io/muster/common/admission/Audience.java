package io.muster.common.admission;

/// Who may call a route.
public enum Audience {
    /// Every client that can connect.
    ANYONE,
    /// Every client too, but the port identifies it: what the route shows depends on the user.
    ANYONE_IDENTIFIED,
    /// Users and guests with permission for the key. The route checks each key against the identified caller.
    KEY_USERS,
    /// Clients that name a discovery token. The route serves only that token's keys.
    TOKEN_HOLDERS,
    /// Whoever the v3 API admits. It identifies callers itself, after their request has arrived.
    V3_USERS,
    /// Whoever the member behind a proxy admits.
    UPSTREAM_USERS,
    /// Clients that prove possession of the cluster secret on their own connection, whatever the users and roles.
    SECRET_HOLDERS,
    /// The port's administrator: root while authentication is enabled, or the holder of the port's secret. Other
    /// callers never reach the route, and their bodies are discarded.
    ADMIN
}
