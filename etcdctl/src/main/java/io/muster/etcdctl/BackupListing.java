package io.muster.etcdctl;

import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.common.bytes.JsonWriter;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.V3Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The output of `backup list`: one row for each period that can be restored.
record BackupListing(Catalog catalog, Terminal terminal) {
    private static final List<String> HEADS =
            List.of("TIMELINE", "FROM", "TO", "REVISIONS", "SNAPSHOTS", "SIZE", "ENCRYPTED");

    private record Line(String timeline, Inventory.Period period, boolean encrypted) {
        List<String> cells() {
            return List.of(
                    timeline,
                    period.from().toString(),
                    period.to().toString(),
                    period.lastRevision() == 0
                            ? "-"
                            : Math.max(1, period.firstRevision()) + "-" + period.lastRevision(),
                    String.valueOf(period.snapshots()),
                    GoText.size(period.bytes()),
                    String.valueOf(encrypted));
        }

        void writeTo(JsonWriter json) {
            json.open()
                    .member("timeline", timeline)
                    .moment("from", period.from())
                    .moment("to", period.to())
                    .member("firstRevision", period.firstRevision())
                    .member("lastRevision", period.lastRevision())
                    .member("snapshots", period.snapshots())
                    .member("size", period.bytes())
                    .member("encrypted")
                    .raw(String.valueOf(encrypted))
                    .close();
        }
    }

    void print(String format) throws IOException {
        List<Line> lines = new ArrayList<>();
        for (Inventory each : catalog.timelines()) {
            if (each.snapshots().isEmpty()) {
                terminal.printError("Warning: the timeline " + each.id() + " has no full snapshot");
            }
            for (Inventory.Period period : each.periods()) {
                lines.add(new Line(
                        each.id().toString(),
                        period,
                        each.snapshots().getFirst().encrypted()));
                period.gap().ifPresent(gap -> terminal.printError("Warning: " + gap));
            }
        }
        if (lines.isEmpty()) {
            throw new IOException("nothing can be restored yet; see the leader's log");
        }
        terminal.printLine(
                format.equals("json")
                        ? new String(
                                new JsonWriter()
                                        .list(lines, (json, line) -> line.writeTo(json))
                                        .toByteArray(),
                                StandardCharsets.UTF_8)
                        : V3Table.of(HEADS, lines.stream().map(Line::cells).toList()));
    }
}
