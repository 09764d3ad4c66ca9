package io.muster.keyspace.server.v04;

import io.muster.api.Dialect;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.config.ServerConfig;

/// The changes of members that a member makes as etcd 0.4 did.
public enum MachineChanges {
    NONE,
    /// Those that an administrator requests under `/v2/admin`, while authentication is disabled. Anyone can then use
    /// `/v2/members` too.
    REQUESTED,
    /// Also `/join`, and the removals of the default configuration.
    ALL;

    public static MachineChanges of(ServerConfig config) {
        if (config.dialect() == Dialect.V0_4) {
            return ALL;
        }
        // The peer port must not be a way around client certificates.
        boolean clientTls = config.addresses().listenClients().stream().anyMatch(ServerUrl::secure);
        return config.addresses().v04Form() && !clientTls ? REQUESTED : NONE;
    }
}
