package io.muster.keyspace.server;

import io.muster.api.Dialect;
import io.muster.host.process.LeveledLogs;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.offline.etcd.UnmigratedData;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.util.Optional;

/// Chooses between a text log and a JSON log: by the flags, or else by the cluster's mode.
final class LogFormat {
    // The format is JVM-wide, so a server inside another program leaves it alone.
    private static volatile boolean ownsProcess;

    private LogFormat() {}

    /// Call before the first line of a server process.
    static void install(ServerConfig config) {
        ownsProcess = true;
        if (startsAsJson(config)) {
            LeveledLogs.writeJson();
        }
    }

    /// Applies a mode that the member has learned since, as after a join.
    static void follow(ServerConfig config, ClusterMode mode) {
        if (ownsProcess && followsMode(config) && mode.hasJsonLog()) {
            LeveledLogs.writeJson();
        }
    }

    static boolean startsAsJson(ServerConfig config) {
        return config.logging().json() || (followsMode(config) && dataHasJsonLog(config));
    }

    private static boolean followsMode(ServerConfig config) {
        return !config.logging().formatGiven()
                && config.emulation().compat().orElse(Dialect.V3_5).isAtLeast(Dialect.V3_5);
    }

    private static boolean dataHasJsonLog(ServerConfig config) {
        try {
            Optional<UnmigratedData> etcd = UnmigratedData.find(config.dataDir());
            if (etcd.isPresent()) {
                return etcd.get().hasJsonLog();
            }
            Optional<EtcdOrigin> origin = EtcdOrigin.saved(config.dataDir());
            return ModeRules.ofFormerEtcd(config)
                    .orElseGet(() -> ModeRules.saved(config, origin, _ -> {}))
                    .hasJsonLog();
        } catch (IOException | UnusableDataDir _) {
            // The start reads the same files, and reports the cause.
            return false;
        }
    }
}
