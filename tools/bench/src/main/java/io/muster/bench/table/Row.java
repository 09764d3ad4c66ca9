package io.muster.bench.table;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// A row of a table.
///
/// @param word the name on the command line, for instance `writes-16`
/// @param title the measurement and its unit
public record Row(String word, String title, boolean higherIsBetter) {
    /// A row in which the higher figure is better.
    public static Row higher(String word, String title) {
        return new Row(word, title, true);
    }

    /// A row in which the lower figure is better.
    public static Row lower(String word, String title) {
        return new Row(word, title, false);
    }

    /// Above 1 if Muster is ahead, below 1 if etcd is.
    double ratio(double ours, double theirs) {
        return higherIsBetter ? ours / theirs : theirs / ours;
    }

    /// The rows with these names. The first words of a name stand for all rows that begin with them.
    ///
    /// @throws IllegalArgumentException naming a word that fits no row
    static Set<Row> named(List<String> words, List<Row> known) {
        Set<Row> rows = new HashSet<>();
        for (String word : words) {
            List<Row> fitting = known.stream()
                    .filter(row -> row.word().equals(word) || row.word().startsWith(word + "-"))
                    .toList();
            if (fitting.isEmpty()) {
                throw new IllegalArgumentException("unknown row " + word + "; there are "
                        + known.stream().map(Row::word).collect(Collectors.joining(" ")));
            }
            rows.addAll(fitting);
        }
        return Set.copyOf(rows);
    }
}
