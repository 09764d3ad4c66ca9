package io.muster.fleetd.store;

import io.muster.common.bytes.JsonWriter;
import io.muster.fleet.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// What people ask about a unit, and only the unit's machine knows.
public sealed interface Question {
    String unit();

    /// What `systemctl status` prints.
    record Status(String unit) implements Question {}

    /// What `journalctl` prints.
    ///
    /// @param lines how many entries at most
    /// @param output the format, by its name in `journalctl`
    /// @param after the cursor of the last entry that is known already, which asks for the next ones as soon
    /// as there are any; blank for all from the first. Without it the last entries are the answer.
    record Journal(String unit, int lines, String output, Optional<String> after) implements Question {
        private static final Pattern CURSOR = Pattern.compile("[\\w=;]*");
        private static final Set<String> FORMATS = Set.of(
                "short",
                "short-full",
                "short-iso",
                "short-iso-precise",
                "short-precise",
                "short-monotonic",
                "short-delta",
                "short-unix",
                "verbose",
                "export",
                "json",
                "json-pretty",
                "json-sse",
                "json-seq",
                "cat",
                "with-unit");

        public Journal {
            if (lines < 0) {
                throw new IllegalArgumentException("lines must be a number from 0 up, not " + lines);
            }
            if (!FORMATS.contains(output)) {
                throw new IllegalArgumentException("output must be a format of journalctl, such as short, cat or json,"
                        + " not \"" + output + "\"");
            }
            if (after.filter(cursor -> !CURSOR.matcher(cursor).matches()).isPresent()) {
                throw new IllegalArgumentException("after must be the cursor of an earlier answer");
            }
        }
    }

    /// One line of JSON.
    default String text() {
        JsonWriter json = new JsonWriter().open().member("unit", unit());
        if (this instanceof Journal journal) {
            json.member("lines", String.valueOf(journal.lines)).member("output", journal.output);
            journal.after.ifPresent(cursor -> json.member("after", cursor));
        }
        return new String(json.close().toByteArray(), StandardCharsets.UTF_8);
    }

    /// Reads such a line.
    ///
    /// @throws IllegalArgumentException when it is none
    static Question parse(String text) {
        JsonValue json = JsonValue.parse(text);
        return json.member("lines").isEmpty()
                ? new Status(json.text("unit"))
                : new Journal(
                        json.text("unit"),
                        Integer.parseInt(json.text("lines")),
                        json.text("output"),
                        json.member("after").map(_ -> json.text("after")));
    }
}
