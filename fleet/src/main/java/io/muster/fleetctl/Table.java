package io.muster.fleetctl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Rows in columns that tabs align. Programs split them at tabs.
final class Table {
    private static final int TAB = 8;

    private final List<List<String>> rows = new ArrayList<>();

    void add(List<String> row) {
        rows.add(List.copyOf(row));
    }

    String text() {
        List<Integer> widths = new ArrayList<>();
        for (List<String> row : rows) {
            widths.addAll(Collections.nCopies(Math.max(0, row.size() - widths.size()), 0));
            for (int i = 0; i < row.size(); i++) {
                widths.set(i, Math.max(widths.get(i), length(row.get(i))));
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (int i = 0; i < row.size() - 1; i++) {
                // each column ends at the first tab stop behind its widest cell
                int stops = widths.get(i) / TAB + 1;
                text.append(row.get(i)).append("\t".repeat(stops - length(row.get(i)) / TAB));
            }
            text.append(row.getLast()).append('\n');
        }
        return text.toString();
    }

    private static int length(String cell) {
        return cell.codePointCount(0, cell.length());
    }
}
