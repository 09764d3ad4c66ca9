package io.muster.etcdctl.v3;

import java.util.ArrayList;
import java.util.List;

/// The `table` output of etcdctl 3: centred headings and right-aligned cells.
public final class V3Table {
    private V3Table() {}

    public static String of(List<String> heads, List<List<String>> rows) {
        List<Integer> widths = new ArrayList<>();
        StringBuilder rule = new StringBuilder("+");
        StringBuilder head = new StringBuilder("|");
        for (int i = 0; i < heads.size(); i++) {
            int width = heads.get(i).length();
            for (List<String> row : rows) {
                width = Math.max(width, row.get(i).length());
            }
            widths.add(width);
            int spare = width - heads.get(i).length();
            rule.append("-".repeat(width + 2)).append('+');
            head.append(" ".repeat(1 + spare / 2)).append(heads.get(i));
            head.append(" ".repeat(1 + spare - spare / 2)).append('|');
        }
        StringBuilder body = new StringBuilder();
        for (List<String> row : rows) {
            for (int i = 0; i < row.size(); i++) {
                body.append('|')
                        .append(" ".repeat(1 + widths.get(i) - row.get(i).length()));
                body.append(row.get(i)).append(' ');
            }
            body.append("|\n");
        }
        return rule + "\n" + head + "\n" + rule + "\n" + body + rule;
    }
}
