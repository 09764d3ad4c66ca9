package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.api.keys.ClientSettings;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.proxy.ProxySettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.v3.V3Settings;
import io.muster.storage.DataSettings;
import io.muster.traffic.audit.AuditSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The whole configuration of one server, without contradictions. Source: the configuration flags of etcd 2.3
/// (`configuration.md`).
///
/// @param joining whether the cluster is already running (`--initial-cluster-state=existing`)
/// @param forceNewCluster whether to start a cluster of one member from the existing data
/// @param v2Requested whether `--enable-v2=true` was given, rather than implied
/// @param v3Requested the same for `--enable-v3=true`
/// @param clients the settings of the client ports
/// @param proxy the settings of a proxy
public record ServerConfig(
        String name,
        ServerAddresses addresses,
        ClusterSource source,
        boolean joining,
        Optional<JoinSettings> join,
        boolean forceNewCluster,
        boolean v2Requested,
        boolean v3Requested,
        ModeSettings emulation,
        DataSettings data,
        RaftSettings raft,
        ClientSettings clients,
        V3Settings v3,
        TlsConfig tls,
        ServerMode mode,
        ProxySettings proxy,
        Optional<BackupConfig> backup,
        Optional<AuditSettings> audit,
        LogSettings logging) {
    /// The value of `--compat`, or its default. A member may follow its cluster's mode instead.
    public Dialect dialect() {
        return clients.dialect();
    }

    /// Whether a proxy that fell back from discovery becomes a member when a place opens.
    public boolean promotesProxy() {
        return mode != ServerMode.PROXY && join.filter(JoinSettings::isAuto).isPresent();
    }

    public Optional<PodSettings> pod() {
        return join.flatMap(JoinSettings::pod);
    }

    public Path dataDir() {
        return data.dataDir();
    }

    /// The advertised client URLs, as written.
    public List<String> clientUrls() {
        return ServerUrl.texts(addresses.advertiseClients());
    }

    /// The advertised peer URLs, as written.
    public List<String> peerUrls() {
        return ServerUrl.texts(addresses.advertisePeers());
    }

    /// This server as a member with this id.
    public MemberInfo member(long id) {
        return new MemberInfo(id, name, peerUrls(), clientUrls());
    }

    /// Reads a command line and the `ETCD_*` variables in `environment`. The command line wins.
    ///
    /// @throws StartFailure naming every fault at once; also for arguments that print something instead of
    ///     serving (`--version`, `--help`)
    public static ServerConfig parse(List<String> args, Map<String, String> environment) throws StartFailure {
        return switch (Invocation.of(args, environment)) {
            case Invocation.Serve serve -> serve.config();
            case Invocation.Check _ -> throw new StartFailure("--check-config starts no server; omit it");
            case Invocation.Print _ -> throw new StartFailure("--version and --help start no server; omit them");
        };
    }
}
