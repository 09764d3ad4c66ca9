package io.muster.keyspace.server;

import io.muster.api.Emulation;
import io.muster.api.v2.V2Switch;
import io.muster.api.v3.call.V3Policy;
import io.muster.common.cluster.Feature;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.MemberStores;
import io.muster.member.users.V2Use;
import io.muster.offline.etcd.EtcdOrigin;
import io.muster.storage.UnusableDataDir;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Keeps either API from opening what was closed in etcd, and reports v3 data that a takeover left behind.
record V3Guard(ServerConfig config, Consumer<String> warnings) implements Consumer<EtcdOrigin> {
    private static final String OPT_IN = "--enable-v3=true (ETCD_ENABLE_V3=true)";

    /// Whether a takeover imports v3 data.
    static boolean importsV3(ServerConfig config) {
        return Feature.V3_API.isIn(config.raft().maxClusterVersion());
    }

    /// Whether a member keeps the v2 API closed, as the etcd of its data did.
    static boolean closesV2(ServerConfig config, EtcdOrigin origin) {
        return !config.v2Requested() && origin.closedBecause().isPresent();
    }

    /// The conditions under which a running member serves the v3 API.
    ///
    /// @param origin the saved [EtcdOrigin]; empty if there is none
    static V3Policy policy(ServerConfig config, String origin, MemberStores member, Supplier<Emulation> mode) {
        BooleanSupplier v2 = new V2Switch(member, mode)::isOpen;
        boolean servesV2 = config.clients().v2();
        Optional<EtcdOrigin> etcd = EtcdOrigin.parse(origin);
        if (config.v3Requested() || etcd.filter(EtcdOrigin::complete).isPresent()) {
            return new V3Policy(mode, v2, Optional::empty, origin);
        }
        Optional<String> replaced = etcd.flatMap(V3Guard::v3Refusal);
        return new V3Policy(mode, v2, () -> replaced.isPresent() || servesV2 ? replaced : closedPort(member), origin);
    }

    private static Optional<String> v3Refusal(EtcdOrigin origin) {
        return origin.v3ClosedBecause()
                .map(reason -> "the v3 API is closed: " + reason + "; import them with etcdctl backup, or set " + OPT_IN
                        + " to serve a new v3 keyspace without them");
    }

    // Before v3, --enable-v2=false kept clients from the data and the membership of an unprotected cluster.
    private static Optional<String> closedPort(MemberStores member) {
        boolean wasClosed = !member.v3InUse().isDone() && !member.access().enabled() && V2Use.hasKeys(member.survey());
        return wasClosed
                ? Optional.of(
                        "the v3 API is closed: this member has --enable-v2=false, and its cluster has only v2 data and no"
                                + " authentication; set " + OPT_IN + " to open it")
                : Optional.empty();
    }

    /// @throws UnusableDataDir when the v2 API was not requested explicitly, but must be
    @Override
    public void accept(EtcdOrigin origin) {
        if (origin.complete() && closesV2(config, origin)) {
            if (config.clients().v2()) {
                warnings.accept("the v2 API and its console pages are off, because "
                        + origin.closedBecause().orElseThrow() + "; set --enable-v2=true to serve them");
            }
            return;
        }
        boolean onlyV3 = config.v3Requested() && !config.clients().v2();
        origin.closedBecause().filter(_ -> !onlyV3 && !origin.v3().isEmpty()).ifPresent(reason -> {
            if (!config.v2Requested()) {
                throw new UnusableDataDir("refusing to start on data directory " + config.dataDir() + ": " + reason
                        + ". etcd's v3 store has " + origin.v3() + ", which is not imported. "
                        + (origin.exposure() == EtcdOrigin.Exposure.UNKNOWN
                                ? "Restore a snapshot"
                                : "Import it with etcdctl backup")
                        + ", or set --enable-v2=true (ETCD_ENABLE_V2=true; with a configuration file,"
                        + " 'enable-v2: true' in it) and restrict access with"
                        + " --client-cert-auth or etcdctl auth enable");
            }
            if (origin.exposure() != EtcdOrigin.Exposure.V2_OFF) {
                warnings.accept(reason + "; only client certificates and v2 authentication restrict access to v2 keys");
            }
        });
        if (origin.version() >= 304 && config.clients().v2() && !config.v2Requested()) {
            warnings.accept("the v2 API is served, which etcd " + origin.versionText() + " did only with --enable-v2;"
                    + " set --enable-v2=true to confirm, or --enable-v2=false to close it");
        }
        origin.v3Warning(config.dataDir()).ifPresent(warnings);
        if (config.v3().enabled() && !config.v3Requested()) {
            v3Refusal(origin)
                    .ifPresent(refusal ->
                            warnings.accept(refusal + ". Start members that you add later with --enable-v3=false"));
        }
    }
}
