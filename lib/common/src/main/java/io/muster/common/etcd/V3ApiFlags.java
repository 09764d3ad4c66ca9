package io.muster.common.etcd;

import io.muster.common.etcd.Flag.Kind;
import io.muster.common.etcd.Flag.Use;
import java.util.List;

/// The flags of the v3 API.
final class V3ApiFlags {
    private static final Kind SWITCH = new Kind.Switch();
    private static final Kind COUNT = new Kind.Count();
    private static final Kind INTERVAL = new Kind.Interval();
    private static final Kind INTEGER = new Kind.Matching("[+-]?[0-9]{1,19}", "use a whole number");

    private V3ApiFlags() {}

    static List<Flag> all() {
        return List.of(
                obeyed("enable-v3", SWITCH, "true", "serve the v3 API"),
                obeyed("enable-grpc-gateway", SWITCH, "true", "serve the v3 API as JSON under /v3"),
                obeyed(
                        "quota-backend-bytes",
                        INTEGER,
                        "0",
                        "size of the v3 data that raises the NOSPACE alarm; 0 means only the disk limits it"),
                obeyed(
                        "auto-compaction-mode",
                        new Kind.Choice(List.of("periodic", "revision")),
                        "",
                        "whether the retention is a time (default) or a number of revisions"),
                obeyed(
                        "auto-compaction-retention",
                        new Kind.Matching("[0-9]*|" + Kind.Interval.FORM, "use a number, or a duration such as 30m"),
                        "",
                        "v3 history to keep: hours, a duration or revisions; 0 keeps all"),
                obeyed("metrics", new Kind.Text(), "basic", "extensive adds histograms of the duration of v3 calls"),
                obeyed("max-txn-ops", COUNT, "128", "maximum operations in a v3 transaction"),
                obeyed(
                        "max-concurrent-streams",
                        COUNT,
                        "0",
                        "maximum gRPC calls per connection; 0 means half of the calls that the heap has room for"),
                obeyed("grpc-keepalive-min-time", INTERVAL, "5s", "shortest interval at which gRPC clients may ping"),
                obeyed(
                        "grpc-keepalive-interval",
                        INTERVAL,
                        "2h",
                        "idle time before the server pings a gRPC client; 0 means never"),
                obeyed("grpc-keepalive-timeout", INTERVAL, "20s", "timeout for the response to that ping"),
                obeyed(
                        "watch-progress-notify-interval",
                        INTERVAL,
                        "10m",
                        "interval of progress notifications for idle v3 watches"),
                obeyed(
                        "experimental-watch-progress-notify-interval",
                        INTERVAL,
                        "",
                        "same as --watch-progress-notify-interval"),
                obeyed("max-learners", INTEGER, "1", "maximum learners in the cluster, up to 2"),
                obeyed(
                        "auth-token",
                        new Kind.Text(),
                        "simple",
                        "type of v3 auth tokens: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m"),
                obeyed("auth-token-ttl", COUNT, "300", "idle seconds until a simple v3 token expires"),
                obeyed("bcrypt-cost", COUNT, "10", "bcrypt cost of v3 passwords, 4 to 31"));
    }

    private static Flag obeyed(String name, Kind kind, String preset, String about) {
        return new Flag(name, kind, preset, Use.OBEYED, about);
    }
}
