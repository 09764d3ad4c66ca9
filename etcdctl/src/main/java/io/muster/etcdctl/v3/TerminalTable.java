package io.muster.etcdctl.v3;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// A table for people, at most [#WIDTH] columns wide. Long cells wrap, so no text is lost.
public final class TerminalTable {
    public static final int WIDTH = 120;

    private static final String GAP = "  ";

    /// A row of the table.
    ///
    /// @param note goes on lines of its own below the cells; empty for none
    public record Row(List<String> cells, String note) {}

    private TerminalTable() {}

    /// Whether standard output is a terminal. The launcher checks that, since a check from Java would load a console.
    public static boolean isWanted() {
        return System.getProperty("muster.terminal") != null;
    }

    /// Lays out the rows. A column without any text is left out.
    ///
    /// @param required the number of columns that must appear; each later one appears if it fits without wrapping
    public static String of(List<String> heads, int required, List<Row> rows) {
        List<Integer> columns = new ArrayList<>();
        List<Integer> widths = new ArrayList<>();
        for (int i = 0; i < heads.size(); i++) {
            int column = i;
            int text = rows.stream()
                    .mapToInt(row -> width(row.cells().get(column)))
                    .max()
                    .orElse(1);
            int width = Math.max(text, heads.get(i).length());
            if (text > 0 && (i < required || total(widths) + GAP.length() + width <= WIDTH)) {
                columns.add(i);
                widths.add(width);
            }
        }
        while (total(widths) > WIDTH) {
            int widest = Collections.max(widths);
            widths.set(widths.lastIndexOf(widest), widest - 1);
        }
        List<String> lines = new ArrayList<>(lines(heads, columns, widths));
        for (Row row : rows) {
            lines.addAll(lines(row.cells(), columns, widths));
            wrap(row.note(), WIDTH - GAP.length()).forEach(line -> lines.add(GAP + line));
        }
        return String.join("\n", lines);
    }

    private static List<String> lines(List<String> cells, List<Integer> columns, List<Integer> widths) {
        List<List<String>> wrapped = IntStream.range(0, columns.size())
                .mapToObj(i -> wrap(cells.get(columns.get(i)), widths.get(i)))
                .toList();
        List<String> lines = new ArrayList<>();
        int height = wrapped.stream().mapToInt(List::size).max().orElse(0);
        for (int row = 0; row < height; row++) {
            var line = new StringBuilder();
            for (int i = 0; i < wrapped.size(); i++) {
                String text = row < wrapped.get(i).size() ? wrapped.get(i).get(row) : "";
                line.append(text).repeat(' ', widths.get(i) - width(text)).append(GAP);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    // At a space if there is one.
    private static List<String> wrap(String text, int width) {
        List<String> lines = new ArrayList<>();
        String rest = text;
        while (!rest.isEmpty()) {
            int end = 0;
            for (int used = 0; end < rest.length(); end = rest.offsetByCodePoints(end, 1)) {
                used += width(rest.codePointAt(end));
                if (used > width) {
                    break;
                }
            }
            int space = end == rest.length() ? -1 : rest.lastIndexOf(' ', end);
            lines.add(rest.substring(0, space > 0 ? space : end));
            rest = rest.substring(space > 0 ? space + 1 : end);
        }
        return lines;
    }

    private static int total(List<Integer> widths) {
        return widths.stream().mapToInt(width -> width + GAP.length()).sum() - GAP.length();
    }

    private static int width(String text) {
        return text.codePoints().map(TerminalTable::width).sum();
    }

    // East Asian scripts and emoji take two columns. This errs on the wide side.
    private static int width(int codePoint) {
        boolean wide = codePoint >= 0x2e80
                || Character.isEmojiPresentation(codePoint)
                || Character.UnicodeScript.of(codePoint) == Character.UnicodeScript.HANGUL;
        return wide ? 2 : 1;
    }
}
