package io.muster.discovery.page;

import java.util.List;

/// Sample user-data for the machines of a cluster, for both generations of etcd.
final class CloudConfigSamples {
    private CloudConfigSamples() {}

    /// @param id the id of the HTML element with the text
    /// @param first whether to show it first
    record Sample(String id, String title, String hint, String text, boolean first) {}

    /// @param url the URL at which nodes register
    static List<Sample> of(String url) {
        return List.of(
                new Sample(
                        "etcd2",
                        "etcd 2 and later",
                        "Clients use port 2379 (legacy: 4001). Peers use port 2380.",
                        etcd2(url, "", ""),
                        true),
                new Sample(
                        "fleet",
                        "etcd 2 and fleet",
                        "fleet schedules systemd units across the cluster.",
                        etcd2(url, """
                                  fleet:
                                    public-ip: $private_ipv4
                                """, """
                                    - name: fleet.service
                                      command: start
                                """),
                        false),
                new Sample(
                        "etcd",
                        "etcd 0.4",
                        "etcd 0.4 ignores the size, and cannot share a token with later versions.",
                        """
                        #cloud-config

                        coreos:
                          etcd:
                            discovery: %s
                            addr: $private_ipv4:4001
                            peer-addr: $private_ipv4:7001
                          units:
                            - name: etcd.service
                              command: start
                        """.formatted(url),
                        false));
    }

    private static String etcd2(String url, String options, String units) {
        return """
                #cloud-config

                coreos:
                  etcd2:
                    discovery: %s
                    advertise-client-urls: http://$private_ipv4:2379,http://$private_ipv4:4001
                    initial-advertise-peer-urls: http://$private_ipv4:2380
                    listen-client-urls: http://0.0.0.0:2379,http://0.0.0.0:4001
                    listen-peer-urls: http://$private_ipv4:2380
                %s  units:
                    - name: etcd2.service
                      command: start
                %s""".formatted(url, options, units);
    }
}
