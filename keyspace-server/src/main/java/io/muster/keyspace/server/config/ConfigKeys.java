package io.muster.keyspace.server.config;

import io.muster.common.etcd.Flag;
import io.muster.common.etcd.FlagTable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The flags behind the keys of a configuration file. A top-level key is the name of its flag. Keys in sections are
/// written `section.key` here.
record ConfigKeys(FlagTable table) {
    /// What the keys of each section lack to be flag names.
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security", "",
            "peer-transport-security", "peer-",
            "socket-options", "socket-",
            "discovery-config", "discovery-",
            "discovery-config.client", "discovery-",
            "discovery-config.client.secure", "discovery-",
            "discovery-config.client.auth", "discovery-");

    private static final Map<String, String> OTHER_NAMES = Map.of(
            "client-transport-security.allowed-cn", "client-cert-allowed-cn",
            "client-transport-security.allowed-hostname", "client-cert-allowed-hostname",
            "client-transport-security.crl-file", "client-crl-file",
            "peer-transport-security.allowed-cn", "peer-cert-allowed-cn",
            "peer-transport-security.allowed-hostname", "peer-cert-allowed-hostname",
            "peer-transport-security.peer-client-cert-auth", "peer-client-cert-auth",
            "discovery-config.client.auth.username", "discovery-user",
            "experimental-snapshot-catch-up-entries", "experimental-snapshot-catchup-entries",
            "experimental-grpc-addr", "experimental-gRPC-addr");

    /// Keys of etcd that have no flag and only tune.
    private static final Set<String> TUNING = Set.of(
            "client-transport-security.skip-client-san-verification",
            "discovery-config.client.max-request-bytes",
            "discovery-config.client.max-recv-bytes");

    private static final Set<String> ACTIONS = Set.of("version", "config-file", "check-config");

    private static final Set<String> LISTS = Set.of(
            "cors",
            "host-whitelist",
            "cluster-secret-hosts",
            "initial-cluster",
            "discovery-endpoints",
            "cipher-suites",
            "client-cert-allowed-cn",
            "client-cert-allowed-hostname",
            "peer-cert-allowed-cn",
            "peer-cert-allowed-hostname",
            "log-output",
            "log-outputs",
            "feature-gates");

    private static final Pattern VITAL = Pattern.compile(
            "transport|secur|cluster.?secret|tls|cert|cipher|crl|auth|allowed|whitelist|(ca|key).?file|enable.?v2|(data|wal).?dir");

    static boolean isSection(String key) {
        return SECTIONS.containsKey(key);
    }

    static boolean takesList(Flag flag) {
        return flag.kind() instanceof Flag.Kind.Urls || LISTS.contains(flag.name());
    }

    /// Whether an unknown key may be a misspelled or unsupported setting for access or the location of data.
    static boolean isVital(String key) {
        return !TUNING.contains(key) && VITAL.matcher(key).find();
    }

    Optional<Flag> flag(String key) {
        int dot = key.lastIndexOf('.');
        String prefix = dot < 0 ? null : SECTIONS.get(key.substring(0, dot));
        String name = prefix == null ? key : prefix + key.substring(dot + 1);
        return Stream.of(OTHER_NAMES.getOrDefault(key, name))
                .filter(found -> !ACTIONS.contains(found))
                .flatMap(found -> table.named(found).stream())
                .findFirst();
    }
}
