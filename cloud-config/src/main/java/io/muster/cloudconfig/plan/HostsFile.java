package io.muster.cloudconfig.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// The content of /etc/hosts for `manage_etc_hosts`.
public final class HostsFile {
    private static final Pattern LOCALHOST = Pattern.compile("\\s*+[0-9a-fA-F:.]++[^#]*\\slocalhost([\\s#].*)?");

    private HostsFile() {}

    public static boolean hasLocalhost(String text) {
        return text.lines().anyMatch(LOCALHOST.asMatchPredicate());
    }

    /// Adds the hostname and keeps all other entries.
    ///
    /// @param previous the former hostname, whose entry is removed
    static String withHostname(String text, String previous, String hostname) {
        List<String> lines = new ArrayList<>(text.lines().toList());
        lines.removeIf(line -> !hasLocalhost(line) && (line.equals(entry(previous)) || line.equals(entry(hostname))));
        if (!hasLocalhost(text)) {
            lines.addAll(0, List.of(entry("localhost"), "::1 localhost"));
        }
        if (!hostname.equals("localhost")) {
            // after localhost, which must stay the name that a reverse lookup finds
            lines.add(
                    (int) lines.stream().takeWhile(line -> !hasLocalhost(line)).count() + 1, entry(hostname));
        }
        return String.join("\n", lines) + "\n";
    }

    static String entry(String hostname) {
        return "127.0.0.1 " + hostname;
    }
}
