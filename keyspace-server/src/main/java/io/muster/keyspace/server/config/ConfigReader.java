package io.muster.keyspace.server.config;

import io.muster.api.Dialect;
import io.muster.api.keys.ClientSettings;
import io.muster.common.etcd.ClusterSecret;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.proxy.ProxySettings;
import io.muster.member.replica.RaftSettings;
import io.muster.member.v3.V3Settings;
import io.muster.storage.DataSettings;
import io.muster.storage.Retention;
import io.muster.traffic.audit.AuditSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The step from flag values to a [ServerConfig]. It adds defaults that depend on other flags, and finds
/// contradictory values. It reports all faults at once.
final class ConfigReader {
    private final FlagValues values;
    private final List<String> faults = new ArrayList<>();

    ConfigReader(FlagValues values) {
        this.values = values;
    }

    /// @throws StartFailure naming every fault at once
    ServerConfig read() throws StartFailure {
        String name = name();
        ServerAddresses addresses = ServerAddresses.of(values, faults::add);
        // etcd does not require it in a configuration file.
        if (values.isGiven("listen-client-urls")
                && !values.isGiven("config-file")
                && !values.isGiven("advertise-client-urls")
                && !values.isGiven("addr")
                && mode() == ServerMode.MEMBER) {
            faults.add(verifying("--advertise-client-urls is required when --listen-client-urls is set explicitly"));
            faults.add("When listening on specific address(es), this etcd process must advertise accessible url(s) to"
                    + " each connected client.");
        }
        Optional<DataLocation> location = DataLocation.of(values, name, faults::add);
        boolean joinsByUrl = !List.of("", "auto").contains(values.text("join"));
        boolean founding = !joinsByUrl && location.map(DataLocation::isEmpty).orElse(true);
        Optional<ClusterSource> source = new BootstrapFlags(
                        values, name, ServerUrl.texts(addresses.advertisePeers()), founding, faults::add)
                .read();
        RaftSettings raft = new RaftFlags(values, faults::add).read();
        Retention retention = new Retention(values.count("max-snapshots"), values.count("max-wals"));
        RequestSizes sizes = RequestSizes.of(values);
        ClientSettings clients = new ClientFlags(values, addresses, sizes, faults::add).read();
        V3Settings v3 = new V3Flags(values, sizes, faults::add).read(raft.election());
        if (mode() != ServerMode.PROXY) {
            refuseSharedPorts(addresses);
        }
        TlsConfig tls = new TlsFlags(values, faults)
                .read(
                        addresses.listenOutside(),
                        mode() == ServerMode.PROXY ? List.of() : addresses.listenPeers(),
                        location.map(DataLocation::dataDir));
        long minFreeBytes = values.bytes("min-free-bytes");
        ProxySettings proxy = proxy();
        Optional<JoinSettings> join = JoinSettings.read(values, tls, faults::add);

        Optional<BackupConfig> backup = BackupConfig.read(values, minFreeBytes, faults::add);
        Optional<AuditSettings> audit = new AuditOptions(values, faults::add).read(location, minFreeBytes, mode());
        refuseIfFaulty();
        return new ServerConfig(
                name,
                addresses,
                source.orElseThrow(),
                values.text("initial-cluster-state").equals("existing"),
                join,
                values.isOn("force-new-cluster"),
                values.isGiven("enable-v2") && values.isOn("enable-v2"),
                values.isGiven("enable-v3") && values.isOn("enable-v3"),
                ModeSettings.of(values),
                new DataSettings(
                        location.orElseThrow().dataDir(),
                        location.orElseThrow().walDir(),
                        backup.isPresent() ? retention.withBackup() : retention,
                        minFreeBytes),
                raft,
                clients,
                v3,
                tls,
                mode(),
                proxy,
                backup,
                audit,
                new LogFlags(values).read());
    }

    private void refuseSharedPorts(ServerAddresses addresses) {
        for (ServerUrl client : addresses.listenClients()) {
            addresses.listenPeers().stream()
                    .filter(client::overlaps)
                    .forEach(peer -> faults.add("clients and members cannot share a port: --listen-client-urls has "
                            + client + " and --listen-peer-urls has " + peer + "; give each its own port"));
        }
    }

    private void refuseIfFaulty() throws StartFailure {
        List<String> usage = values.usageFaults();
        List<String> all = Stream.of(usage, values.faults(), faults)
                .flatMap(List::stream)
                .map(ClusterSecret::redact)
                .toList();
        if (!usage.isEmpty()) {
            throw new StartFailure(
                    StartFailure.USAGE,
                    Stream.concat(all.stream(), Stream.of(Usage.LINES)).toList());
        }
        if (!all.isEmpty()) {
            throw new StartFailure(StartFailure.REFUSED, all);
        }
    }

    /// Wraps a fault in etcd's message for invalid flags.
    static String verifying(String fault) {
        return "error verifying flags, " + fault + ". See 'etcd --help'.";
    }

    private ServerMode mode() {
        if (!values.text("proxy").equals("off")) {
            return ServerMode.PROXY;
        }
        // Members of etcd 3.6 end when the cluster of their token is full.
        boolean mayFallBack = values.isGiven("discovery")
                || (values.isGiven(TokenFlags.TOKEN) && values.isGiven("discovery-fallback"));
        return mayFallBack && values.text("discovery-fallback").equals("proxy")
                ? ServerMode.MEMBER_ELSE_PROXY
                : ServerMode.MEMBER;
    }

    private ProxySettings proxy() {
        return new ProxySettings(
                values.text("proxy").equals("readonly"),
                mode() != ServerMode.PROXY,
                Duration.ofMillis(values.count("proxy-failure-wait")),
                Duration.ofMillis(values.count("proxy-refresh-interval")),
                Duration.ofMillis(values.count("proxy-dial-timeout")),
                Duration.ofMillis(values.count("proxy-write-timeout")),
                Duration.ofMillis(values.count("proxy-read-timeout")));
    }

    // Members of etcd 0.4 have the name of their host.
    private String name() {
        if (values.dialect() != Dialect.V0_4 || values.isGiven("name")) {
            return values.text("name");
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            faults.add("this host has no name to use for the member; set --name");
            return values.text("name");
        }
    }
}
