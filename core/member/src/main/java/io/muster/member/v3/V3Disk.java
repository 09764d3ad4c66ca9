package io.muster.member.v3;

import io.muster.mvcc.backend.BackendDirectory;
import java.nio.file.Files;
import java.nio.file.Path;

/// Where a member keeps its v3 store.
public interface V3Disk {
    /// RocksDB in the data directory.
    V3Disk ROCKSDB = new V3Disk() {
        @Override
        public boolean exists(Path directory) {
            return Files.exists(directory);
        }

        @Override
        public BackendDirectory open(Path directory) {
            return V3Data.rocksDb(directory);
        }
    };

    /// Whether there may be a store. It loads no class of v3.
    boolean exists(Path directory);

    BackendDirectory open(Path directory);
}
