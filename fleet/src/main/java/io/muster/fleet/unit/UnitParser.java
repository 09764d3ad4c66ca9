package io.muster.fleet.unit;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The reader of a unit file's lines.
final class UnitParser {
    // fleet 1.0.0 allows one space after the backslash
    private static final Pattern CONTINUED_COMMENT = Pattern.compile("\\\\ ?\r?$");

    private final List<UnitOption> options = new ArrayList<>();
    private final String[] lines;
    private int next;
    private @Nullable String section;

    UnitParser(String text) {
        this.lines = text.split("\n", -1);
    }

    List<UnitOption> options() {
        while (next < lines.length) {
            String raw = line();
            String line = raw.strip();
            if (line.startsWith("#") || line.startsWith(";")) {
                while (CONTINUED_COMMENT.matcher(raw).find() && next < lines.length) {
                    raw = line();
                }
            } else if (line.startsWith("[")) {
                section = section(line);
            } else if (section != null && !line.isEmpty()) {
                options.add(option(section, line));
            }
        }
        return options;
    }

    private String line() {
        String line = lines[next++];
        if (line.getBytes(StandardCharsets.UTF_8).length > UnitFile.LINE_MAX) {
            throw new IllegalArgumentException("line too long (max " + UnitFile.LINE_MAX + " bytes)");
        }
        return line;
    }

    private static String section(String line) {
        int end = line.indexOf(']');
        if (end < 0) {
            throw new IllegalArgumentException("unable to find end of section: " + line);
        }
        if (end < line.length() - 1) {
            throw new IllegalArgumentException("found garbage after section name " + line.substring(1, end) + ": "
                    + line.substring(end + 1).strip());
        }
        return line.substring(1, end);
    }

    private UnitOption option(String in, String line) {
        int equals = line.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException(
                    "unexpected newline encountered while parsing option name: no '=' in line: " + line);
        }
        StringBuilder value = new StringBuilder(line.substring(equals + 1).strip());
        // a backslash at the end of a line continues the value, and both stay in it
        while (!value.isEmpty() && value.charAt(value.length() - 1) == '\\' && next < lines.length) {
            value.append('\n').append(line().stripTrailing());
        }
        return new UnitOption(in, line.substring(0, equals).strip(), value.toString());
    }
}
