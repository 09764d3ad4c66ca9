package io.muster.keyspace.server;

import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.etcd.Takeover;
import io.muster.keyspace.server.etcd.V04Takeover;
import io.muster.keyspace.server.log.DataDir;
import io.muster.keyspace.server.log.MemberIdentity;
import io.muster.keyspace.server.log.UnusableDataDir;
import io.muster.keyspace.server.process.StartFailure;
import io.muster.keyspace.server.proxy.ClusterFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a start would do with its data directory. Nothing is written or locked, so a server may be running on it.
///
/// @param action what the start would do, in one line
/// @param warnings what it would warn about
record DataDirCheck(String action, List<String> warnings) {
    /// Checks the directory.
    ///
    /// @throws StartFailure with the reason why the start would be refused
    static DataDirCheck of(ServerConfig config) throws StartFailure {
        try {
            return check(config);
        } catch (UnusableDataDir e) {
            throw new StartFailure(String.valueOf(e.getMessage()), e);
        }
    }

    private static DataDirCheck check(ServerConfig config) throws StartFailure {
        Path dataDir = config.dataDir();
        DataDir.check(dataDir, config.data().walDir());
        List<String> warnings = new ArrayList<>();
        Optional<String> takeover = Takeover.preview(
                config.data(), config.name(), config.forceNewCluster(), new V3Guard(config, warnings::add));
        if (takeover.isEmpty() && V04Takeover.isDue(dataDir)) {
            takeover = Optional.of(V04Takeover.preview(config.data(), config.name()));
        }
        Optional<MemberIdentity> member = takeover.isPresent() ? Optional.empty() : DataDir.inspect(dataDir);
        boolean proxy = ClusterFile.isProxy(dataDir);
        if (proxy && (takeover.isPresent() || member.isPresent())) {
            throw RunningServer.bothKinds(dataDir);
        }
        if (member.isPresent()) {
            ResumedMember.check(config, member.get());
            ResumedMember.warning(config, member.get()).ifPresent(warnings::add);
        }
        Path walDir = config.data().walDir();
        if (takeover.isEmpty() && member.isEmpty() && !proxy && walDir != null && DataDir.holdsLog(walDir)) {
            warnings.add("--wal-dir " + walDir + " holds a log, but " + dataDir + " has no member; the start fails if"
                    + " that log belongs to another member or cluster. Check both directories");
        }
        String action = takeover.or(() -> member.map(identity -> "resume member "
                        + Long.toHexString(identity.memberId()) + " of cluster "
                        + Long.toHexString(identity.clusterId())))
                .orElse(proxy ? "resume a proxy" : "begin without data");
        return new DataDirCheck("data directory " + dataDir + ": a start would " + action, warnings);
    }
}
