package io.muster.keyspace.server;

import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.etcd.EtcdOrigin;
import io.muster.keyspace.server.log.UnusableDataDir;
import java.util.function.Consumer;

/// Reports the v3 data of an etcd directory at every start, and keeps the v2 API from opening what etcd kept closed.
record V3Guard(ServerConfig config, Consumer<String> warnings) implements Consumer<EtcdOrigin> {
    /// @throws UnusableDataDir when the v2 API was not requested explicitly, but must be
    @Override
    public void accept(EtcdOrigin origin) {
        origin.closedBecause().ifPresent(reason -> {
            if (!config.v2Requested()) {
                throw new UnusableDataDir("refusing to start on data directory " + config.dataDir() + ": " + reason
                        + ". etcd's v3 store has " + origin.v3() + ", and Muster serves only the v2 API. Keep using"
                        + " etcd, or set --enable-v2=true (ETCD_ENABLE_V2=true; with a configuration file,"
                        + " 'enable-v2: true' in it) and restrict access with"
                        + " --client-cert-auth or etcdctl auth enable");
            }
            if (origin.exposure() != EtcdOrigin.Exposure.V2_OFF) {
                warnings.accept(reason + "; only client certificates and v2 authentication restrict access");
            }
        });
        if (origin.version() >= 304 && config.clients().v2() && !config.v2Requested()) {
            warnings.accept("the v2 API is served, which etcd " + origin.versionText() + " did only with --enable-v2;"
                    + " set --enable-v2=true to confirm, or --enable-v2=false to close it");
        }
        origin.v3Warning(config.dataDir()).ifPresent(warnings);
    }
}
