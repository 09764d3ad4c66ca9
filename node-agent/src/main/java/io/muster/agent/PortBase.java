package io.muster.agent;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The first of four ports that replace the usual ports of a member, so that several members can run on one
/// machine. 2379, 2380, 4001 and 7001 become the base and the next three ports.
///
/// The address of a discovery service does not change, because it belongs to another machine.
record PortBase(int base) {
    private static final List<String> WELL_KNOWN = List.of("2379", "2380", "4001", "7001");
    private static final Pattern PORT = Pattern.compile(":(2379|2380|4001|7001)(?=$|[/,\\s])");
    private static final Set<String> OTHERS = Set.of("ETCD_DISCOVERY", "ETCD_DISCOVERY_PROXY", "ETCD_DISCOVERY_SRV");

    /// The default addresses of a member.
    private static final String CLIENT_URLS = "SCHEME://localhost:2379,SCHEME://localhost:4001";

    private static final String PEER_URLS = "SCHEME://localhost:2380,SCHEME://localhost:7001";

    PortBase {
        if (base < 1 || base > 65535 - WELL_KNOWN.size() + 1) {
            throw new IllegalArgumentException("the port base %d is not between 1 and 65532".formatted(base));
        }
    }

    /// The variables of a member with the new ports. Defaults are added, so that they move too.
    Map<String, String> move(Map<String, String> variables) {
        Map<String, String> moved = new LinkedHashMap<>(withDefaults(variables));
        moved.replaceAll((variable, value) -> OTHERS.contains(variable) ? value : move(value));
        return moved;
    }

    String move(String value) {
        return PORT.matcher(value)
                .replaceAll(hit -> Matcher.quoteReplacement(":" + (base + WELL_KNOWN.indexOf(hit.group(1)))));
    }

    private static Map<String, String> withDefaults(Map<String, String> variables) {
        boolean secure = !variables.getOrDefault("ETCD_CLUSTER_SECRET_FILE", "").isEmpty()
                && !variables.getOrDefault("ETCD_CLUSTER_SECRET_TRANSITION", "").matches("(?i)1|t|true");
        String scheme = secure ? "https" : "http";
        Map<String, String> all = new LinkedHashMap<>(variables);
        if (!variables.containsKey("ETCD_ADDR") && !variables.containsKey("ETCD_BIND_ADDR")) {
            all.putIfAbsent("ETCD_LISTEN_CLIENT_URLS", CLIENT_URLS.replace("SCHEME", scheme));
            all.putIfAbsent("ETCD_ADVERTISE_CLIENT_URLS", CLIENT_URLS.replace("SCHEME", scheme));
        }
        if (!variables.containsKey("ETCD_PEER_ADDR") && !variables.containsKey("ETCD_PEER_BIND_ADDR")) {
            all.putIfAbsent("ETCD_LISTEN_PEER_URLS", PEER_URLS.replace("SCHEME", scheme));
            all.putIfAbsent("ETCD_INITIAL_ADVERTISE_PEER_URLS", PEER_URLS.replace("SCHEME", scheme));
        }
        return all;
    }
}
