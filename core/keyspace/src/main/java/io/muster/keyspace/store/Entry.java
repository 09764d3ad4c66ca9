package io.muster.keyspace.store;

import io.muster.keyspace.Command;
import java.time.Instant;
import java.util.List;

/// An entry of the replicated log: commands and the leader's time stamp. Every member computes the same
/// expirations from this stamp.
public record Entry(Instant time, List<Command> commands) {
    public Entry {
        commands = List.copyOf(commands);
    }
}
