package io.muster.etcdctl.audit;

import io.muster.etcdctl.v3.GoText;
import io.muster.traffic.audit.AuditLine;
import io.muster.traffic.audit.AuditSearch;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/// Prints matches in columns, a row for each key. It aligns a page at a time, so its memory is bounded.
final class AuditTable {
    private static final List<String> HEADS =
            List.of("TIME", "MEMBER", "CLIENT", "ADDRESS", "OPERATION", "RESULT", "REVISION", "WHAT");
    private static final int PAGE_ROWS = 1000;
    private static final int ALIGNED_CHARS = 48;

    private final PrintStream out;
    private final List<List<String>> page = new ArrayList<>();
    private final int[] widths = new int[HEADS.size()];
    private boolean begun;

    AuditTable(PrintStream out) {
        this.out = out;
    }

    void add(AuditSearch.Match match) {
        if (!begun) {
            page.add(HEADS);
            begun = true;
        }
        if (match.keys().isEmpty()) {
            add(match.line(), new ArrayList<>());
        }
        for (AuditLine.Keys keys : match.keys()) {
            add(match.line(), describe(keys));
        }
    }

    void flush() {
        for (List<String> row : page) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] =
                        Math.max(widths[i], Math.min(ALIGNED_CHARS, row.get(i).length()));
            }
        }
        for (List<String> row : page) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                text.append(row.get(i))
                        .repeat(' ', 2 + Math.max(0, widths[i] - row.get(i).length()));
            }
            out.print(text.toString().stripTrailing() + "\n");
        }
        page.clear();
    }

    private void add(AuditLine line, List<String> what) {
        line.details().forEach((name, text) -> {
            String detail = word(name) + "=" + word(text);
            if (!what.contains(detail)) {
                what.add(detail);
            }
        });
        if (!line.error().isEmpty()) {
            what.add("error=" + word(line.error()));
        }
        if (line.count() > 1) {
            what.add("count=" + line.count());
        }
        if (!line.since().isEmpty()) {
            what.add("since=" + time(line.since()));
        }
        long revision = line.position();
        page.add(List.of(
                time(line.time()),
                word(line.member()),
                client(line) + claim(line),
                address(line),
                String.join(
                        " ",
                        List.of(line.operation().split(" ", 2)).stream()
                                .map(AuditTable::word)
                                .toList()),
                line.result().text(),
                revision == 0 ? "-" : Long.toString(revision),
                String.join(" ", what)));
        if (page.size() >= PAGE_ROWS) {
            flush();
        }
    }

    private static List<String> describe(AuditLine.Keys keys) {
        List<String> what = new ArrayList<>(List.of(word(keys.action())));
        if (keys.inexact()) {
            what.add("within");
        }
        if (keys.rangeEnd().isEmpty()) {
            what.add(word(keys.exactKey()));
        } else if (keys.use().keys().isPrefix()) {
            what.add("prefix " + (keys.key().replace("\0", "").isEmpty() ? "\"\"" : word(keys.exactKey())));
        } else {
            what.add("range " + word(keys.exactKey()) + " " + word(keys.exactRangeEnd()));
        }
        if (keys.recursive()) {
            what.add("recursive");
        }
        if (keys.deleted() != null) {
            what.add("deleted=" + keys.deleted());
        }
        if (!keys.lease().isEmpty()) {
            what.add("lease=" + word(keys.lease()));
        }
        if (keys.ttl() != null) {
            what.add("ttl=" + keys.ttl());
        }
        return what;
    }

    private static String client(AuditLine line) {
        if (line.user().isEmpty() || line.user().equals(line.certificate())) {
            return line.certificate().isEmpty() ? "-" : word(line.certificate());
        }
        return word(line.user())
                + (line.certificate().isEmpty() ? "" : " (certificate " + word(line.certificate()) + ")");
    }

    private static String claim(AuditLine line) {
        return line.claimedCertificate().isEmpty() ? "" : " (claims " + word(line.claimedCertificate()) + ")";
    }

    private static String time(String text) {
        return word(text.replaceFirst("(\\.\\d{3})\\d+", "$1"));
    }

    private static String address(AuditLine line) {
        return (line.address().isEmpty() ? "-" : word(line.address()))
                + (line.proxy().isEmpty() ? "" : " via " + word(line.proxy()))
                + (line.forwardedFor().isEmpty() ? "" : " for " + word(line.forwardedFor()));
    }

    // Quoted if it could pass for several words or for none, or control a terminal.
    private static String word(String text) {
        String quoted = GoText.quote(text);
        return quoted.length() == text.length() + 2 && !text.isEmpty() && !text.contains(" ") && !text.equals("-")
                ? text
                : quoted;
    }
}
