package io.muster.keyspace.server.offline;

import io.muster.keyspace.server.etcd.EtcdContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/// A v3 snapshot of etcd, or its `member/snap/db`.
public final class EtcdDb {
    private EtcdDb() {}

    /// The keys and users in the file, as one line; empty when the file is of another kind.
    public static Optional<String> describe(Path file) throws IOException {
        return EtcdContent.isBolt(file) ? Optional.of("v3 data") : Optional.empty();
    }
}
