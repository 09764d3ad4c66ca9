package io.muster.keyspace.server;

import io.muster.common.os.Reason;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.storage.Directories;
import io.muster.storage.FileDisk;
import java.io.IOException;
import java.nio.file.Path;

/// Turns a proxy's data directory into an empty one, after the cluster has added the server as a member.
final class ProxyConversion {
    private ProxyConversion() {}

    /// A start after a crash finds no data, and joins again.
    static void clear(Path dataDir) throws StartFailure {
        if (!ClusterFile.isProxy(dataDir)) {
            return;
        }
        try {
            Directories.delete(dataDir.resolve("proxy"));
            // With both kinds of directories, no server would start.
            new FileDisk().forceDirectory(dataDir);
        } catch (IOException e) {
            throw new StartFailure("cannot delete the proxy's files in " + Reason.of(dataDir, e), e);
        }
    }
}
