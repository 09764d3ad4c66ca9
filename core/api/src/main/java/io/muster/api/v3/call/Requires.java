package io.muster.api.v3.call;

/// Who may call a method while auth is enabled in either API.
public enum Requires {
    /// No credentials.
    NOTHING,
    /// Any valid user. The service or the store checks keys.
    USER,
    /// A root user.
    ROOT
}
