package io.muster.bench.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The figures of all rows, and the table made of them.
///
/// @param peers the names of the compared programs, ours first
public record Results(List<String> peers, Map<Row, Map<String, List<Double>>> figures) {
    Results(List<String> peers) {
        this(List.copyOf(peers), new LinkedHashMap<>());
    }

    /// Adds one measurement. A row shows the median of all.
    public void add(Row row, String peer, double figure) {
        figures.computeIfAbsent(row, _ -> new LinkedHashMap<>())
                .computeIfAbsent(peer, _ -> new ArrayList<>())
                .add(figure);
    }

    String head() {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-20s%-50s", "", ""));
        peers.forEach(peer -> line.append(String.format(Locale.ROOT, "%13s", peer)));
        return line + "   ratio  ranges";
    }

    boolean has(Row row) {
        return figures.containsKey(row);
    }

    void remove(Row row) {
        figures.remove(row);
    }

    String line(Row row) {
        List<Double> medians = peers.stream().map(peer -> median(row, peer)).toList();
        double ratio = medians.size() == 2 ? row.ratio(medians.getFirst(), medians.getLast()) : Double.NaN;
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-20s%-50s", row.word(), row.title()));
        medians.forEach(median -> line.append(String.format(Locale.ROOT, "%13s", shown(median))));
        line.append(String.format(Locale.ROOT, "%8s", ratio(ratio)));
        for (String peer : peers) {
            List<Double> runs = sorted(row, peer);
            if (runs.size() > 1) {
                line.append("  ").append(shown(runs.getFirst())).append('-').append(shown(runs.getLast()));
            }
        }
        return line.toString();
    }

    private List<Double> sorted(Row row, String peer) {
        return figures.getOrDefault(row, Map.of()).getOrDefault(peer, List.of()).stream()
                .sorted()
                .toList();
    }

    private double median(Row row, String peer) {
        List<Double> sorted = sorted(row, peer);
        int middle = sorted.size() / 2;
        if (sorted.isEmpty()) {
            return Double.NaN;
        }
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }

    private static String ratio(double ratio) {
        return Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2f", ratio) : "-";
    }

    private static String shown(double figure) {
        if (Double.isNaN(figure)) {
            return "-";
        }
        return String.format(Locale.ROOT, figure < 10 ? "%.2f" : figure < 1000 ? "%.1f" : "%,.0f", figure);
    }
}
