package io.muster.keyspace.server.config;

import io.muster.api.v3.auth.TokenOptions;
import io.muster.common.flags.Durations;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.member.v3.V3Settings;
import java.math.BigInteger;
import java.time.Duration;
import java.util.function.Consumer;

/// The reader of the flags of the v3 API.
///
/// @param faults called with contradictory values
record V3Flags(FlagValues values, RequestSizes sizes, Consumer<String> faults) {
    // Its nanoseconds fit in a long.
    private static final Duration LONGEST = Duration.ofDays(100 * 365);

    /// @param election the election timeout
    V3Settings read(Duration election) {
        V3Settings preset = V3Settings.DEFAULT;
        return new V3Settings(
                values.isOn("enable-v3"),
                values.isOn("enable-grpc-gateway"),
                sizes.v3RequestBytes(),
                countOr("max-txn-ops", preset.maxTxnOps()),
                countOr("max-concurrent-streams", preset.maxConcurrentStreams()),
                new V3Settings.Keepalive(
                        interval("grpc-keepalive-min-time"),
                        interval("grpc-keepalive-interval"),
                        interval("grpc-keepalive-timeout")),
                number("quota-backend-bytes"),
                autoCompaction(),
                progressInterval(),
                maxLearners(),
                authToken(),
                Duration.ofSeconds(
                        countOr("auth-token-ttl", (int) preset.authTokenTtl().toSeconds())),
                bcryptCost(),
                Math.max(1, Math.ceilDiv(election.toMillis() * 3 / 2, 1000)),
                values.text("metrics").equals("extensive"));
    }

    private V3Settings.AutoCompaction autoCompaction() {
        String name = "auto-compaction-retention";
        String text = values.text(name);
        boolean isNumber = text.matches("[0-9]*");
        if (text.startsWith("-")) {
            faults.accept("--" + name + "=" + text + " is negative; use 0 to keep all history");
        }
        if (isNumber ? number(name) == 0 : interval(name).isZero()) {
            return new V3Settings.AutoCompaction.Off();
        }
        if (!values.text("auto-compaction-mode").equals("revision")) {
            return new V3Settings.AutoCompaction.Periodic(
                    isNumber ? Duration.ofHours(Math.min(number(name), LONGEST.toHours())) : interval(name));
        }
        if (!isNumber) {
            // etcd starts with these flags, and keeps as many revisions as the duration has nanoseconds.
            values.warn(
                    "--" + name + "=" + text
                            + " is a duration, but --auto-compaction-mode=revision needs a number of revisions; nothing is compacted automatically");
            return new V3Settings.AutoCompaction.Off();
        }
        return new V3Settings.AutoCompaction.Revisions(number(name));
    }

    private int maxLearners() {
        String name = "max-learners";
        long wanted = number(name);
        if (wanted > ClusterMembers.LEARNERS_MAX) {
            values.warn("--" + name + "=" + wanted + " is above Muster's limit; a cluster accepts "
                    + ClusterMembers.LEARNERS_MAX + " learners at a time");
        }
        return Math.clamp(wanted, 0, ClusterMembers.LEARNERS_MAX);
    }

    private Duration progressInterval() {
        Duration interval = interval(graduated("watch-progress-notify-interval"));
        return interval.isZero() ? V3Settings.DEFAULT.progressNotifyInterval() : interval;
    }

    private String authToken() {
        String text = values.text("auth-token");
        try {
            if (values.isGiven("auth-token")) {
                var _ = TokenOptions.read(text);
            }
        } catch (IllegalArgumentException e) {
            faults.accept("--auth-token is invalid: " + e.getMessage());
        }
        return text;
    }

    // etcd also continues with its default.
    private int bcryptCost() {
        int cost = values.countUpTo("bcrypt-cost", Integer.MAX_VALUE);
        if (cost >= 4 && cost <= 31) {
            return cost;
        }
        values.warn("--bcrypt-cost=" + cost + " is not between 4 and 31; using " + V3Settings.DEFAULT.bcryptCost());
        return V3Settings.DEFAULT.bcryptCost();
    }

    private String graduated(String name) {
        return values.isGiven(name) || !values.isGiven("experimental-" + name) ? name : "experimental-" + name;
    }

    private int countOr(String name, int preset) {
        int count = Math.clamp(number(name), 0, Integer.MAX_VALUE);
        return count > 0 ? count : preset;
    }

    // Negative numbers count as 0, which turns a limit off in etcd too.
    private long number(String name) {
        String text = values.text(name);
        return text.isEmpty() || text.startsWith("-")
                ? 0
                : new BigInteger(text).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue();
    }

    private Duration interval(String name) {
        String text = values.text(name);
        return text.isEmpty() || text.startsWith("-") || text.matches("\\+?0")
                ? Duration.ZERO
                : Durations.parse(text.replace("+", ""), LONGEST).orElse(LONGEST);
    }
}
