package io.muster.offline.etcd;

import io.muster.host.process.FileLocks;
import io.muster.storage.DataDir;
import io.muster.storage.MemberDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A data directory that only etcd has used, for questions that need not read its log.
public final class UnmigratedData {
    private final EtcdDirectory directory;

    private UnmigratedData(EtcdDirectory directory) {
        this.directory = directory;
    }

    /// Empty if the directory has a Muster member, or neither a v3 store nor a log of etcd.
    public static Optional<UnmigratedData> find(Path dataDir) throws IOException {
        if (DataDir.isOurs(dataDir) || !Files.isDirectory(MemberDir.in(dataDir))) {
            return Optional.empty();
        }
        EtcdDirectory found = EtcdDirectory.list(dataDir, null);
        return found.hasDb() || !found.logs().isEmpty() ? Optional.of(new UnmigratedData(found)) : Optional.empty();
    }

    /// Whether etcd runs on it, also with its log in another directory.
    public boolean isInUse() throws IOException {
        return directory.isInUse()
                || (directory.hasDb() && FileLocks.isLocked(directory.snap().resolve("db")));
    }

    /// Whether its etcd logs JSON by default.
    public boolean hasJsonLog() throws IOException {
        return directory.hasDb() && DbHead.read(directory).version() >= EtcdOrigin.JSON_BY_DEFAULT;
    }
}
