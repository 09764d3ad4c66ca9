package io.muster.keyspace.server;

import io.muster.host.process.LogOutputs;
import io.muster.host.process.StartFailure;
import io.muster.http.server.ClientSockets;
import io.muster.http.server.ServerUrl;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.bootstrap.DiscoveryUrl;
import io.muster.keyspace.server.config.BackupConfig;
import io.muster.keyspace.server.config.DataLocation;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.config.ServerMode;
import io.muster.keyspace.server.proxy.ClusterFile;
import io.muster.member.cluster.BootstrapHttp;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// `--check-config`: the checks of a start that need no write, lock, listening socket or other server.
final class ConfigCheck {
    private final ServerConfig config;
    private final List<String> lines = new ArrayList<>();
    private final Set<String> faults = new LinkedHashSet<>();
    private final List<ServerUrl> listening = new ArrayList<>();
    private boolean servesV2;

    private ConfigCheck(ServerConfig config) {
        this.config = config;
        this.servesV2 = config.clients().v2();
    }

    static ConfigCheck of(ServerConfig config) {
        ConfigCheck check = new ConfigCheck(config);
        check.run();
        return check;
    }

    /// Whether the server would start.
    boolean passed() {
        return faults.isEmpty();
    }

    /// One finding per line, and the verdict last.
    String report() {
        StringBuilder report = new StringBuilder();
        lines.forEach(line -> report.append(line).append('\n'));
        faults.forEach(fault -> report.append("error: ").append(fault).append('\n'));
        return report.append(
                        passed()
                                ? "OK: the server would start; not checked: whether its ports are free, and whether"
                                        + " peers and discovery respond\n"
                                : "FAILED: the server would not start\n")
                .toString();
    }

    private void run() {
        boolean empty = new DataLocation(config.dataDir(), config.data().walDir()).isEmpty();
        boolean wasProxy = ClusterFile.isProxy(config.dataDir());
        boolean proxy = wasProxy || (empty && config.mode() == ServerMode.PROXY);
        lines.add((proxy ? "proxy" : "member " + config.name()) + ": clients on "
                + config.addresses().listenClients()
                + (proxy ? "" : ", peers on " + config.addresses().listenPeers()));
        attempt(() -> {
            DataDirCheck data = DataDirCheck.of(config);
            servesV2 = data.servesV2();
            lines.add(data.action());
            data.warnings().forEach(this::warn);
        });
        TlsCheck tls = TlsCheck.of(config);
        faults.addAll(tls.faults());
        tls.warnings().forEach(this::warn);
        config.logging().warnings().forEach(this::warn);
        attempt(() -> BackupConfig.load(config));
        attempt(() -> LogOutputs.check(config.logging().outputs()));
        listeners(config.addresses().listenClients(), "listen-client-urls");
        if (!proxy) {
            listeners(config.addresses().listenPeers(), "listen-peer-urls");
        }
        listeners(config.addresses().listenMetrics(), "listen-metrics-urls");
        if (empty && !wasProxy) {
            bootstrap(proxy);
        }
        differences().forEach(line -> lines.add("differs from etcd: " + line));
    }

    private void listeners(List<ServerUrl> urls, String flag) {
        // Except for peers, the URLs of one flag may share a socket.
        int first = flag.equals("listen-peer-urls") ? Integer.MAX_VALUE : listening.size();
        for (ServerUrl url : urls) {
            attempt(() -> ClientSockets.check(url, flag));
            listening.stream()
                    .filter(other ->
                            url.overlaps(other) && !(listening.indexOf(other) >= first && url.sharesSocket(other)))
                    .forEach(other ->
                            faults.add("cannot listen on both " + other + " and " + url + "; change --" + flag));
            listening.add(url);
        }
    }

    private void bootstrap(boolean proxy) {
        switch (config.source()) {
            case ClusterSource.Discovery discovery -> {
                try {
                    var _ = DiscoveryUrl.parse(discovery.url());
                    BootstrapHttp.open(Optional.ofNullable(discovery.proxy())).close();
                } catch (IllegalArgumentException e) {
                    faults.add("--discovery or --discovery-proxy is invalid: " + e.getMessage());
                }
            }
            case ClusterSource.Listed listed when listed.cluster().members().size() > 1 -> {}
            case ClusterSource.Listed _, ClusterSource.Alone _ -> {
                if (config.joining() && !proxy) {
                    faults.add("--initial-cluster-state=existing needs a cluster to join; name running members with"
                            + " --initial-cluster");
                }
            }
            case ClusterSource.Token _, ClusterSource.DnsRecords _, ClusterSource.V04Peers _ -> {}
        }
    }

    private List<String> differences() {
        List<String> differences = new ArrayList<>(List.of(
                "Muster and etcd members cannot form one cluster; stop all etcd members before the first start"));
        if (servesV2 && !config.v2Requested()) {
            differences.add("the v2 API is served, which etcd 3.4 and later do only with --enable-v2");
        }
        differences.addAll(StartLog.pages(config.clients()));
        return differences;
    }

    private void warn(String warning) {
        lines.add("warning: " + warning);
    }

    private interface Step {
        void run() throws StartFailure;
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (StartFailure failure) {
            faults.add(String.valueOf(failure.getMessage()));
        }
    }
}
