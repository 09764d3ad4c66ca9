package io.muster.keyspace.server.succession;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.keyspace.server.succession.HeartbeatStore.Content;

/// The result of [HeartbeatRegister#read].
public sealed interface HeartbeatReading {
    /// A reading that a write can replace.
    sealed interface Readout extends HeartbeatReading {
        Content content();
    }

    /// A heartbeat that one of this server's keys has signed.
    record Present(ClusterHeartbeat heartbeat, Content content) implements Readout {}

    /// The place responds, and has no heartbeat.
    record Absent(Content content) implements Readout {}

    /// A text that is malformed or signed with another secret. It proves nothing.
    record Unverified(String reason, Content content) implements Readout {}

    /// The place does not respond, or refuses the read.
    record Unreadable(String reason) implements HeartbeatReading {}
}
