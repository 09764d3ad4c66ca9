package io.muster.keyspace.server.proxy;

import java.time.Duration;

/// The settings of a proxy.
///
/// @param readonly whether to reject everything but GET
/// @param fallback whether the server was meant to be a member
/// @param failureWait how long an endpoint is not used after a failure
/// @param refreshInterval the interval between two requests for the members
/// @param dialTimeout how long connecting may take
/// @param writeTimeout how long a member may accept no data; zero for no limit
/// @param readTimeout how long a member may be silent, even during a watch; zero for no limit
public record ProxySettings(
        boolean readonly,
        boolean fallback,
        Duration failureWait,
        Duration refreshInterval,
        Duration dialTimeout,
        Duration writeTimeout,
        Duration readTimeout) {}
