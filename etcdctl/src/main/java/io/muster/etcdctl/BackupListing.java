package io.muster.etcdctl;

import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.common.bytes.JsonWriter;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.V3Table;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The output of `backup list`: one row for each period that can be restored.
record BackupListing(Catalog catalog, Terminal terminal) {
    private static final List<String> HEADS =
            List.of("TIMELINE", "FROM", "TO", "REVISIONS", "SNAPSHOTS", "SIZE", "ENCRYPTED", "STATUS", "PARENT");

    private record Line(BackupLineage lineage, TimelineSummary timeline, Inventory.Period period, boolean encrypted) {
        List<String> cells() {
            return List.of(
                    timeline.id().toString(),
                    period.from().toString(),
                    period.to().toString(),
                    period.lastRevision() == 0
                            ? "-"
                            : Math.max(1, period.firstRevision()) + "-" + period.lastRevision(),
                    String.valueOf(period.snapshots()),
                    GoText.size(period.bytes()),
                    String.valueOf(encrypted),
                    status(),
                    timeline.ancestry()
                            .parent()
                            .map(parent -> parent.timeline() + "@" + parent.index())
                            .orElse("-"));
        }

        void writeTo(JsonWriter json) {
            json.open()
                    .member("timeline", timeline.id().toString())
                    .moment("from", period.from())
                    .moment("to", period.to())
                    .member("firstRevision", period.firstRevision())
                    .member("lastRevision", period.lastRevision())
                    .member("snapshots", period.snapshots())
                    .member("size", period.bytes())
                    .member("encrypted")
                    .raw(String.valueOf(encrypted))
                    .member("status", status());
            timeline.ancestry().parent().ifPresent(parent -> json.member(
                            "parent", parent.timeline().toString())
                    .member("branchIndex", parent.index()));
            json.close();
        }

        private String status() {
            Optional<TimelineSummary> chosen = lineage.chosen();
            if (chosen.equals(Optional.of(timeline))) {
                return "default";
            }
            if (chosen.filter(other -> lineage.contains(other, timeline)).isPresent()) {
                return "contained";
            }
            return chosen.isPresent() || timeline.isDropped() ? "dropped" : "undecided";
        }
    }

    // Two members may each begin a timeline at a cluster's first start.
    private boolean isWithinDefault(Inventory timeline) {
        BackupLineage lineage = catalog.lineage();
        return lineage.chosen()
                .filter(chosen -> chosen.hasSnapshot()
                        && lineage.contains(chosen, lineage.find(timeline.id()).orElseThrow()))
                .isPresent();
    }

    void print(String format) throws IOException {
        List<Line> lines = new ArrayList<>();
        for (Inventory each : catalog.timelines()) {
            if (each.snapshots().isEmpty() && !isWithinDefault(each)) {
                terminal.printError("Warning: the timeline " + each.id() + " has no full snapshot");
            }
            for (Inventory.Period period : each.periods()) {
                lines.add(new Line(
                        catalog.lineage(),
                        catalog.lineage().find(each.id()).orElseThrow(),
                        period,
                        each.snapshots().getFirst().encrypted()));
                period.gap().ifPresent(gap -> terminal.printError("Warning: " + gap));
            }
        }
        if (lines.isEmpty()) {
            throw new IOException("nothing can be restored yet; see the leader's log");
        }
        if (catalog.lineage().chosen().isEmpty()) {
            terminal.printError("Warning: " + new LineageText(catalog.lineage()).undecided());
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
