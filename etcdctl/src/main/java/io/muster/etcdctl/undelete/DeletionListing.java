package io.muster.etcdctl.undelete;

import io.muster.backup.deletion.Deletion;
import io.muster.backup.deletion.DeletionList;
import io.muster.backup.format.TimelineId;
import io.muster.backup.restore.RestorePoint;
import io.muster.common.bytes.JsonWriter;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.V3Table;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/// The output of `backup undelete` without a time.
///
/// @param from the beginning of the log that was searched
public record DeletionListing(TimelineId timeline, Instant from, Instant to, DeletionList found) {
    private static final List<String> HEADS =
            List.of("TIME", "API", "REVISION OR INDEX", "KEYS", "CAUSE", "FIRST KEY", "STATE BEFORE");
    private static final int MAX_KEY_CHARS = 60;

    public String text() {
        List<Deletion> rows = found.rows();
        String period = " from " + from + " to " + to + ", in the timeline " + timeline + ".";
        if (rows.isEmpty()) {
            return "No key under the prefix was deleted" + period;
        }
        return V3Table.of(HEADS, rows.stream().map(DeletionListing::cells).toList())
                + "\nThese are the deletions" + period
                + (found.omitted() == 0 ? "" : " " + found.omitted() + " earlier and smaller ones are left out.")
                + "\nNothing was changed. To put keys back, add the option in the last column."
                + (rows.stream().allMatch(row -> row.cause() == Deletion.Cause.REQUEST)
                        ? ""
                        : " Keys whose lease or TTL has ended are skipped.");
    }

    public String json() {
        return new String(
                new JsonWriter()
                        .open()
                        .member("timeline", timeline.toString())
                        .moment("from", from)
                        .moment("to", to)
                        .member("deletions", found.rows(), DeletionListing::write)
                        .member("omitted", found.omitted())
                        .close()
                        .toByteArray(),
                StandardCharsets.UTF_8);
    }

    private static List<String> cells(Deletion row) {
        String key = row.firstKey();
        return List.of(
                row.time().toString(),
                "v" + row.api(),
                Long.toUnsignedString(row.position()),
                String.valueOf(row.keys()),
                UndeleteReport.word(row.cause()),
                key.codePointCount(0, key.length()) <= MAX_KEY_CHARS
                        ? GoText.quote(key)
                        : GoText.quote(key.substring(0, key.offsetByCodePoints(0, MAX_KEY_CHARS))) + "...",
                option(row.before()));
    }

    private static void write(JsonWriter json, Deletion row) {
        json.open()
                .moment("time", row.time())
                .member("api", row.api())
                .unsigned(row.api() == 2 ? "index" : "revision", row.position())
                .member("keys", row.keys())
                .member("cause", UndeleteReport.word(row.cause()));
        UndeleteReport.key(json, "firstKey", row.firstKey())
                .member("before", option(row.before()))
                .close();
    }

    private static String option(RestorePoint point) {
        return switch (point) {
            case RestorePoint.AtTime(Instant time) -> "--time " + time;
            case RestorePoint.AtRevision(long revision) -> "--revision " + revision;
            case RestorePoint.Newest _ -> throw new IllegalArgumentException("a deletion is before the newest state");
        };
    }
}
