package io.muster.common.etcd;

import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.Flag.Use;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The flags of `--compat=0.4`. Those that etcd 2.3 ignores or rejects work as in 0.4, and the short names
/// exist. Source: `configuration.md` of etcd 0.4.
public final class V04Flags {
    private static final Kind TEXT = new Kind.Text();
    private static final Kind SWITCH = new Kind.Switch();
    private static final Kind COUNT = new Kind.Count();
    private static final Kind SECONDS = new Kind.Seconds();

    public static final FlagTable TABLE = FlagTable.of(
            Stream.concat(EtcdFlags.ALL.stream(), own().stream()).toList(),
            Map.ofEntries(
                    Map.entry("C", "peers"),
                    Map.entry("CF", "peers-file"),
                    Map.entry("n", "name"),
                    Map.entry("c", "addr"),
                    Map.entry("cl", "bind-addr"),
                    Map.entry("s", "peer-addr"),
                    Map.entry("sl", "peer-bind-addr"),
                    Map.entry("d", "data-dir"),
                    Map.entry("f", "force"),
                    Map.entry("m", "max-result-buffer"),
                    Map.entry("r", "max-retry-attempts"),
                    Map.entry("snapshotCount", "snapshot-count"),
                    Map.entry("serverCAFile", "peer-ca-file"),
                    Map.entry("serverCert", "peer-cert-file"),
                    Map.entry("serverKey", "peer-key-file"),
                    Map.entry("clientCAFile", "ca-file"),
                    Map.entry("clientCert", "cert-file"),
                    Map.entry("clientKey", "key-file")),
            Map.of(
                    "ETCD_SNAPSHOTCOUNT", "snapshot-count",
                    "ETCD_VERBOSE", "v",
                    "ETCD_VERY_VERBOSE", "vv",
                    "ETCD_VERY_VERY_VERBOSE", "vvv"));

    private V04Flags() {}

    private static List<Flag> own() {
        return List.of(
                obeyed("addr", new Kind.Address(false), "127.0.0.1:4001", "host:port to advertise to clients"),
                obeyed("bind-addr", new Kind.Address(true), "", "host or host:port to listen on for clients"),
                obeyed("peer-addr", new Kind.Address(false), "127.0.0.1:7001", "host:port to advertise to peers"),
                obeyed("peer-bind-addr", new Kind.Address(true), "", "host or host:port to listen on for peers"),
                obeyed("peers", TEXT, "", "comma-separated host:port list of members to join"),
                obeyed("peers-file", TEXT, "", "file that contains a --peers list"),
                obeyed("config", TEXT, "", "TOML configuration file, read after /etc/etcd/etcd.conf"),
                obeyed("cluster-active-size", COUNT, "9", "number of voting members; others become standbys"),
                obeyed("cluster-remove-delay", SECONDS, "1800", "seconds before an unreachable member is removed"),
                obeyed("cluster-sync-interval", SECONDS, "5", "seconds between a standby's attempts to join"),
                obeyed("max-retry-attempts", COUNT, "3", "maximum attempts to join the cluster"),
                obeyed("retry-interval", SECONDS, "3", "seconds between attempts to join"),
                obeyed("peer-heartbeat-interval", COUNT, "100", "heartbeat interval in milliseconds"),
                obeyed("peer-election-timeout", COUNT, "1000", "election timeout in milliseconds"),
                obeyed(
                        "force",
                        new Kind.Refused(true, "remove the data directory yourself if you mean it"),
                        "",
                        "rejected, because it would delete the data"),
                obeyed("v", SWITCH, "false", "enable verbose logging"),
                obeyed("vv", SWITCH, "false", "enable debug logging"),
                obeyed("vvv", SWITCH, "false", "enable debug logging"),
                unused("max-result-buffer", COUNT, "1024"),
                unused("snapshot", SWITCH, "true"),
                unused("http-read-timeout", SECONDS, "10"),
                unused("http-write-timeout", SECONDS, "10"),
                unused("cpuprofile", TEXT, ""),
                unused("trace", TEXT, ""),
                unused("graphite-host", TEXT, ""));
    }

    private static Flag obeyed(String name, Kind kind, String preset, String about) {
        return new Flag(name, kind, preset, Use.OBEYED, about);
    }

    private static Flag unused(String name, Kind kind, String preset) {
        return new Flag(name, kind, preset, Use.WITHOUT_EFFECT, "ignored");
    }
}
