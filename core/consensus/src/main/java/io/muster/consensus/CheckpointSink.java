package io.muster.consensus;

import java.io.IOException;

/// A checkpoint that a follower receives. For the transfer's [Worker]. Its methods may throw [Rejected] or
/// [OutOfSpace], and [SnapshotContent.Outdated] while the member stops.
public interface CheckpointSink {
    /// The number of bytes so far, including those from before a restart.
    long length();

    void append(byte[] bytes, int offset, int count) throws IOException;

    /// Verifies the complete files and makes them durable. [Replica#loadOnDisk] installs them, or the next start does.
    void finish() throws IOException;

    /// The files are damaged, by the sender's disk or by this member's.
    final class Rejected extends IOException {
        private static final long serialVersionUID = 1L;

        public Rejected(String reason, RuntimeException cause) {
            super(reason, cause);
        }
    }
}
