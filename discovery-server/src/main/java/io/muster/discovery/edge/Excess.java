package io.muster.discovery.edge;

/// The reason why a client's request is beyond a limit.
///
/// @param cause names the client and the limit
/// @param seconds until the client may try again; 0 when nobody knows
public record Excess(String cause, long seconds) {}
