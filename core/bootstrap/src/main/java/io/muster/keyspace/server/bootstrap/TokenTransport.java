package io.muster.keyspace.server.bootstrap;

import io.muster.keyspace.membership.MemberInfo;
import java.time.Duration;
import java.util.Optional;

/// The requests of a discovery protocol. Each call is one attempt, and blocks until its result or an
/// interrupt. Any call may give `Refused` or `Unavailable`.
public interface TokenTransport extends AutoCloseable {

    /// Reads the size, and then the registrations.
    TokenReply list() throws InterruptedException;

    /// Gives `Registered`, or `Exists` in a protocol that never overwrites a registration.
    TokenReply register(MemberInfo self) throws InterruptedException;

    /// Waits for the next change after a listing.
    ///
    /// @return `Listed` with the new registrations; `Outdated` after any other change, or the limit
    TokenReply watch(RegisteredPeers known, Optional<Duration> limit) throws InterruptedException;

    @Override
    void close();
}
