package io.muster.consensus;

import java.io.IOException;

/// A checkpoint that a leader sends. For the transfer's [Worker], except [#info]. Its methods throw
/// [SnapshotContent.Outdated] while the member stops, and after damage. Any other exception halts the member.
public interface CheckpointSource {
    CheckpointInfo info();

    byte[] read(long offset, int length) throws IOException;

    /// Checks all files as the receiver does.
    void verify() throws IOException;

    /// Frees its disk space.
    void delete();
}
