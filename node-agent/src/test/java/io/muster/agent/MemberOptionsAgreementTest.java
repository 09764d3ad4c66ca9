package io.muster.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.cloudconfig.CloudConfigParser;
import io.muster.cloudconfig.Scope;
import io.muster.cloudconfig.UserData;
import io.muster.cloudconfig.document.Addresses;
import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `validate` says that a member will not start exactly when the server rejects its variables.
class MemberOptionsAgreementTest {
    private static final String HTTPS = "advertise-client-urls: 'https://h:1', listen-client-urls: 'https://0.0.0.0:1'";
    private static final String LIST = "initial-cluster: 'a=http://10.0.0.1:2380,b=http://10.0.0.2:2380'";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd2: {" + HTTPS + "}",
                "etcd2: {" + HTTPS + ", auto-tls: true}",
                "etcd2: {" + HTTPS + ", auto-tls: false}",
                "etcd2: {" + HTTPS + ", cert-file: /c}",
                "etcd2: {" + HTTPS + ", cert-file: /c, key-file: /k}",
                "etcd2: {" + HTTPS + ", cert-file: /c, key-file: /k, client-crl-file: /r}",
                "etcd2: {" + HTTPS + ", cluster-secret-file: /s}",
                "etcd2: {" + HTTPS + ", cluster-secret-file: /s, cert-file: /c, key-file: /k}",
                "etcd2: {cluster-secret-file: /s, auto-tls: false, client-cert-auth: true}",
                "etcd2: {cluster-secret-file: /s, listen-peer-urls: 'http://localhost:1'}",
                "etcd2: {cluster-secret-file: /s, listen-peer-urls: 'http://localhost:1', cluster-secret-transition: true}",
                "etcd2: {cluster-secret-file: /s, listen-metrics-urls: 'http://localhost:1'}",
                "etcd2: {cluster-secret-file: /s, cluster-size: 0}",
                "etcd2: {cluster-secret-file: /s, compat: 0.4}",
                "etcd2: {cluster-secret-file: /s, name: a, initial-cluster: 'a=https://10.0.0.1:1', peer-addr: '10.0.0.1:1'}",
                "etcd2: {cluster-secret-file: /s, name: a, initial-cluster: 'a=https://localhost:2380,a=https://localhost:7001'}",
                "etcd2: {cluster-secret-transition: true}",
                "etcd2: {cluster-secret-hosts: lb.example.com}",
                "etcd2: {cluster-secret-hosts: ''}",
                "etcd2: {cluster-secret-file: /s, cluster-secret-hosts: '*.example.com, 10.0.0.100'}",
                "etcd2: {cluster-secret-file: /s, cluster-secret-hosts: 'lb.example.com:2379'}",
                "etcd2: {cluster-size: 3}",
                "etcd2: {peer-key-file: /k}",
                "etcd2: {peer-cert-allowed-cn: a, peer-cert-allowed-hostname: b}",
                "etcd2: {listen-peer-urls: 'https://0.0.0.0:2380'}",
                "etcd2: {listen-metrics-urls: 'https://0.0.0.0:2381'}",
                "etcd2: {listen-metrics-urls: '0.0.0.0:2381'}",
                "etcd2: {listen-client-urls: 'http://0.0.0.0:2379'}",
                "etcd2: {listen-client-urls: 'unix:///run/e.sock', advertise-client-urls: 'http://h:1'}",
                "etcd2: {" + LIST + "}",
                "etcd2: {" + LIST + ", proxy: 'on'}",
                "etcd2: {" + LIST + ", name: a}",
                "etcd2: {" + LIST + ", name: c, peer-addr: '10.0.0.1:2380'}",
                "etcd2: {" + LIST + ", name: a, peer-addr: '10.0.0.1:2380'}",
                "etcd2: {" + LIST + ", name: a, peer-addr: '10.0.0.2:2380'}",
                "etcd2: {" + LIST + ", name: a, peer-addr: '10.0.0.1:7001'}",
                "etcd2: {" + LIST + ", discovery-srv: example.com, proxy: 'on'}",
                "etcd2: {name: a, initial-cluster: 'a=http://localhost:2380'}",
                "etcd2: {discovery-token: t}",
                "etcd2: {discovery-token: t, discovery-endpoints: 'h:1'}",
                "etcd2: {discovery: 'http://h/t', initial-cluster-state: existing}",
                "etcd2: {heartbeat-interval: 200}",
                "etcd2: {heartbeat-interval: 201}",
                "etcd2: {election-timeout: 50000}",
                "etcd2: {election-timeout: 50001}",
                "etcd2: {join: yes}",
                "etcd2: {join-replace-after: 10m}",
                "etcd2: {join: auto, join-replace-after: 5s}",
                "etcd2: {join: auto, join-replace-after: 10m}",
                "etcd2: {join: 'http://h:2379/', join-user: root}",
                "etcd2: {join: auto, join-user: 'root:x', join-cert: /c}",
                "etcd2: {discovery-dial-timeout: 5}",
                "etcd2: {log-level: WARN, compat: 3.4, auto-compaction-retention: 1}",
                "etcd2: {max-txn-ops: -1}",
                "etcd2: {experimental-enable-v2v3: /v2}",
                "etcd2: {peers: 'h:7001', addr: 'h:1', advertise-client-urls: 'http://h:2'}",
                "etcd: {peers: 'h:7001'}",
                "etcd: {peers-file: /p}",
                "etcd: {peers: 'h:7001', compat: 0.4, bind-addr: 0.0.0.0}",
                "etcd: {addr: 'h:4001', bind-addr: 0.0.0.0}",
                "etcd: {addr: ':4001'}",
                "etcd: {addr: 'h:4001', listen-client-urls: 'http://h:4001'}",
                "etcd: {addr: 'h:4001', snapshot: true, verbose: true, cluster-active-size: 3, peer-election-timeout: 200}"
            })
    void agree(String section) {
        CloudConfigParser.Parsed parsed = CloudConfigParser.parse(
                new UserData.Document("#cloud-config\ncoreos: {" + section + "}\n"), Scope.ALL, Addresses.NONE);
        Map<String, String> variables = new HashMap<>(Map.of("ETCD_NAME", "id", "ETCD_DATA_DIR", directory.toString()));
        variables.putAll(parsed.config().member().orElseThrow().variables());
        String refusal = "";
        try {
            var _ = ServerConfig.parse(List.of(), variables);
        } catch (StartFailure e) {
            refusal = e.toString();
        }
        String findings = parsed.report().lines("f").toString();
        assertEquals(!refusal.isEmpty(), findings.contains("member will not start"), refusal + findings);
    }
}
