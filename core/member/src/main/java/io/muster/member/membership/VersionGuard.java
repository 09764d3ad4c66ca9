package io.muster.member.membership;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.muster.consensus.RaftEngine;
import io.muster.host.process.ProcessMeters;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.store.Store;
import io.muster.member.replica.RaftSettings;
import io.muster.storage.MemberIdentity;
import io.muster.storage.Storage;
import io.muster.storage.UnusableDataDir;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Every member's reaction to a raised cluster version: it marks the data directory, so that an older build refuses
/// to start, and stops if it does not support the version itself.
public final class VersionGuard implements MeterBinder {
    private static final Logger LOG = LoggerFactory.getLogger(VersionGuard.class);

    private final int supported;
    private final Store store;
    private final Storage storage;
    private final RaftEngine engine;
    private int saved = ClusterRecord.FIRST_VERSION;

    public VersionGuard(int supported, Store store, Storage storage, RaftEngine engine) {
        this.supported = supported;
        this.store = store;
        this.storage = storage;
        this.engine = engine;
    }

    /// Why a member that supports versions up to `supported` cannot be part of a cluster; empty when it can.
    public static Optional<String> objection(int clusterVersion, int supported) {
        if (clusterVersion <= supported) {
            return Optional.empty();
        }
        return Optional.of("the cluster version is " + clusterVersion + " and cannot be lowered, but "
                + (clusterVersion > ClusterRecord.LATEST_VERSION
                        ? "this release supports versions up to " + ClusterRecord.LATEST_VERSION + "; upgrade Muster"
                        : "--max-cluster-version is " + supported + "; remove that setting"));
    }

    /// Checks that the member may start from its data directory.
    ///
    /// @throws UnusableDataDir when the directory needs a higher version than the member supports
    public static void check(MemberIdentity identity, RaftSettings settings, Path dataDir) {
        objection(identity.clusterVersion(), settings.maxClusterVersion()).ifPresent(reason -> {
            throw new UnusableDataDir("cannot use data directory " + dataDir + ": " + reason);
        });
    }

    /// Saves a raised version. Call on the engine's thread, before the clients of an entry get their responses.
    public void save() {
        int version = store.cluster().version();
        if (version > saved) {
            saved = version;
            if (version > storage.identity().clusterVersion()) {
                engine.watchdog().excuse(() -> storage.requireVersion(version));
                LOG.info("cluster version raised to {}; releases that do not support it cannot use this data", version);
            }
        }
    }

    /// Call often, on the engine's thread.
    public void tick() {
        // A snapshot may have raised it.
        save();
        objection(saved, supported).ifPresent(reason -> engine.halt(new UnusableDataDir(reason)));
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        ProcessMeters.gauge(
                "muster_cluster_version",
                "The committed cluster version, as far as this member knows.",
                () -> store.cluster().version(),
                meters);
        ProcessMeters.gauge(
                "muster_cluster_version_supported",
                "The highest cluster version that this member supports.",
                () -> supported,
                meters);
    }
}
