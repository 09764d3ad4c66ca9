package io.muster.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The settings that common installers generate for a member with TLS, and the way they pass them. Versions that
/// etcd 3.4 also accepts are used, so that it can serve as the reference.
enum Installer {
    /// Flags in a static pod. Each further member joins the running cluster.
    KUBEADM,
    /// Variables in `/etc/etcd.env`.
    KUBESPRAY,
    /// A configuration file that sets the CAs without `client-cert-auth`.
    PIGSTY,
    /// Variables from the unit and `/etc/default/etcd`, and `DAEMON_ARGS`.
    DEBIAN;

    /// A member's identity and addresses.
    ///
    /// @param directory holds `ca.crt`, `member.crt` and `member.key`
    /// @param port the client port; the peer and metrics ports follow
    record Node(Path directory, String name, int port) {
        String clientUrl() {
            return "https://127.0.0.1:" + port;
        }

        String peerUrl() {
            return "https://127.0.0.1:" + (port + 1);
        }

        String file(String file) {
            return directory.resolve(file).toString();
        }
    }

    record Launch(List<String> arguments, Map<String, String> variables) {}

    /// @param cluster the value of `initial-cluster`
    /// @param state `new` or `existing`
    Launch launch(Node node, String cluster, String state) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "name", node.name(),
                "data-dir", node.file(node.name()),
                "listen-client-urls", node.clientUrl(),
                "advertise-client-urls", node.clientUrl(),
                "listen-peer-urls", node.peerUrl(),
                "initial-advertise-peer-urls", node.peerUrl(),
                "initial-cluster", cluster,
                "initial-cluster-state", state));
        return switch (this) {
            case KUBEADM -> kubeadm(node, withTls(node, settings));
            case KUBESPRAY -> kubespray(withTls(node, settings));
            case PIGSTY -> pigsty(node, settings);
            case DEBIAN -> new Launch(List.of("--enable-v2"), variables(withTls(node, settings)));
        };
    }

    private static Launch kubeadm(Node node, Map<String, String> settings) {
        List<String> flags = new ArrayList<>(List.of(
                "--snapshot-count=10000",
                "--listen-metrics-urls=http://127.0.0.1:" + (node.port() + 2),
                "--experimental-initial-corrupt-check=true",
                "--experimental-watch-progress-notify-interval=5s"));
        settings.forEach((name, value) -> flags.add("--" + name + "=" + value));
        return new Launch(flags, Map.of());
    }

    private static Launch kubespray(Map<String, String> settings) {
        settings.putAll(Map.of(
                "metrics", "basic",
                "election-timeout", "5000",
                "heartbeat-interval", "250",
                "initial-cluster-token", "k8s_etcd",
                "proxy", "off",
                "auto-compaction-retention", "8",
                "snapshot-count", "10000",
                "peer-client-cert-auth", "True"));
        settings.putAll(Map.of(
                "quota-backend-bytes", "2147483648",
                "max-request-bytes", "1572864",
                "log-level", "info",
                "max-snapshots", "5",
                "max-wals", "5",
                "enable-v2", "true",
                "experimental-initial-corrupt-check", "True"));
        return new Launch(List.of(), variables(settings));
    }

    private static Launch pigsty(Node node, Map<String, String> settings) throws IOException {
        StringBuilder file = new StringBuilder("""
                initial-cluster-token: "etcd"
                election-timeout: 1000
                heartbeat-interval: 100
                quota-backend-bytes: 17179869184
                auto-compaction-mode: periodic
                auto-compaction-retention: "24h"
                logger: zap
                log-level: info
                log-format: json
                enable-log-rotation: true
                log-rotation-config-json: '{"maxsize": 100, "maxage": 14}'
                """);
        file.append("log-outputs:\n  - \"%s\"\n".formatted(node.file(node.name() + ".json")));
        settings.forEach((name, value) -> file.append("%s: \"%s\"\n".formatted(name, value)));
        for (String kind : List.of("client", "peer")) {
            file.append("""
                    %s-transport-security:
                      cert-file: "%s"
                      key-file: "%s"
                      trusted-ca-file: "%s"
                    """.formatted(kind, node.file("member.crt"), node.file("member.key"), node.file("ca.crt")));
        }
        Path path = Files.writeString(node.directory().resolve(node.name() + ".conf"), file);
        return new Launch(List.of("--config-file", path.toString()), Map.of());
    }

    private static Map<String, String> withTls(Node node, Map<String, String> settings) {
        for (String prefix : List.of("", "peer-")) {
            settings.put(prefix + "cert-file", node.file("member.crt"));
            settings.put(prefix + "key-file", node.file("member.key"));
            settings.put(prefix + "trusted-ca-file", node.file("ca.crt"));
            settings.put(prefix + "client-cert-auth", "true");
        }
        return settings;
    }

    private static Map<String, String> variables(Map<String, String> settings) {
        Map<String, String> variables = new HashMap<>();
        settings.forEach((name, value) ->
                variables.put("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
        return variables;
    }
}
