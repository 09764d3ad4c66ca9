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
    WATCH_POLLS("one event to 10,000 long polls, ms", Better.LOWER),
    WATCH_STREAMS("one event to 1,000 watch streams, ms", Better.LOWER),
    WATCH_P99("p99 write latency with 10,000 long polls, ms", Better.LOWER),
    FIRST_WRITES("first 2,000 writes after startup, s", Better.LOWER),
    MEMORY("RSS of an idle member, MB", Better.LOWER),
    MEMORY_KEYS("RSS with 200,000 keys of 1 KB, MB", Better.LOWER),
    ETCDCTL("etcdctl get, ms", Better.LOWER),
    RESTART("restart of three members after 300,000 writes, s", Better.LOWER),
    CATCH_UP("catch-up of a member after downtime, s", Better.LOWER),
    TLS_CONNECTIONS("new TLS connections/s", Better.HIGHER),
    TLS_READS("p99 read latency with TLS, ms", Better.LOWER),
    WRITES_1("writes/s, 1 client", Better.HIGHER),
    WRITES_16("writes/s, 16 clients", Better.HIGHER),
    WRITES_64("writes/s, 64 clients", Better.HIGHER),
    WRITES_256("writes/s, 256 clients", Better.HIGHER),
    WRITES_P99("p99 write latency, 256 clients, ms", Better.LOWER),
    READS_1("local reads/s, 1 client", Better.HIGHER),
    READS_16("local reads/s, 16 clients", Better.HIGHER),
    READS_64("local reads/s, 64 clients", Better.HIGHER),
    READS_256("local reads/s, 256 clients", Better.HIGHER);

    private final String title;
    private final Better better;

    private enum Better {
        LOWER,
        HIGHER
    }

    Row(String title, Better better) {
        this.title = title;
        this.better = better;
    }

    String title() {
        return title;
    }

    /// The name on the command line, for instance `writes-16`.
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Above 1 if Muster is ahead, below 1 if etcd is.
    double ratio(double ours, double theirs) {
        return switch (better) {
            case LOWER -> theirs / ours;
            case HIGHER -> ours / theirs;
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
