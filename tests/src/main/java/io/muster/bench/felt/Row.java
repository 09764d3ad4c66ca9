package io.muster.bench.felt;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The rows of the table, in its order.
enum Row {
    WATCH_POLLS("write to the last of 10,000 long polls told, ms", Goal.LESS, 1.2),
    WATCH_STREAMS("write to the last of 1,000 streams told, ms", Goal.LESS, 1.2),
    WATCH_P99("p99 of an unrelated write beside the polls, ms", Goal.LESS, 1),
    FIRST_WRITES("first 2,000 writes of a fresh process, s", Goal.LESS, 0.8),
    MEMORY("idle member, resident MB", Goal.AT_MOST, 90),
    MEMORY_KEYS("member with 200,000 keys of 1 KB, resident MB", Goal.LESS, 1),
    ETCDCTL("etcdctl get, ms", Goal.LESS, 0.35),
    RESTART("restart of three members after 300,000 writes, s", Goal.LESS, 0.8),
    CATCH_UP("catch-up of a member that was down, s", Goal.LESS, 0.8),
    TLS_CONNECTIONS("new TLS connections a second", Goal.MORE, 1),
    TLS_READS("p99 of reads with TLS, ms", Goal.LESS, 1),
    WRITES_1("writes a second, 1 client", Goal.MORE, 2),
    WRITES_16("writes a second, 16 clients", Goal.MORE, 2.5),
    WRITES_64("writes a second, 64 clients", Goal.MORE, 3),
    WRITES_256("writes a second, 256 clients", Goal.MORE, 3),
    WRITES_P99("p99 of writes, 256 clients, ms", Goal.LESS, 1),
    READS_1("local reads a second, 1 client", Goal.MORE, 2),
    READS_16("local reads a second, 16 clients", Goal.MORE, 2),
    READS_64("local reads a second, 64 clients", Goal.MORE, 2),
    READS_256("local reads a second, 256 clients", Goal.MORE, 2);

    private final String title;
    private final Goal goal;
    private final double bound;

    /// What a row should reach.
    private enum Goal {
        /// Less than the original, by this factor.
        LESS,
        /// More than the original, by this factor.
        MORE,
        /// At most this, whatever the original needs.
        AT_MOST
    }

    Row(String title, Goal goal, double bound) {
        this.title = title;
        this.goal = goal;
        this.bound = bound;
    }

    String title() {
        return title;
    }

    /// The goal as the table shows it.
    String goal() {
        return String.format(Locale.ROOT, goal == Goal.AT_MOST ? "≤ %.0f" : "%.2f", bound);
    }

    /// Whether the goal is not reached. Without a comparison the ratio is NaN, and misses nothing.
    boolean isMissed(double ours, double ratio) {
        return goal == Goal.AT_MOST ? ours > bound : ratio < bound;
    }

    /// The name on the command line, for instance `writes-16`.
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// How many times better ours is than theirs; below 1 it is worse.
    double ratio(double ours, double theirs) {
        return switch (goal) {
            case LESS, AT_MOST -> theirs / ours;
            case MORE -> ours / theirs;
        };
    }

    /// The rows with these names. The first word of a name stands for all rows that begin with it.
    ///
    /// @throws IllegalArgumentException naming a word that fits no row
    static Set<Row> named(List<String> words) {
        Set<Row> rows = EnumSet.noneOf(Row.class);
        for (String word : words) {
            List<Row> fitting = Arrays.stream(values())
                    .filter(row -> row.word().equals(word) || row.word().startsWith(word + "-"))
                    .toList();
            if (fitting.isEmpty()) {
                throw new IllegalArgumentException("unknown row " + word + "; there are "
                        + Arrays.stream(values()).map(Row::word).collect(Collectors.joining(" ")));
            }
            rows.addAll(fitting);
        }
        return Collections.unmodifiableSet(rows);
    }
}
