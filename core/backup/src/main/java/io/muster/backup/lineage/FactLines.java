package io.muster.backup.lineage;

import io.muster.common.tls.Digests;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// The text of this package's files and objects: a format number, lines of `NAME=VALUE`, and a SHA-256.
final class FactLines {
    private static final String FORMAT = "format=1\n";
    private static final String CHECKSUM = "sha256=";

    private final List<String> lines = new ArrayList<>();

    /// @throws IllegalArgumentException if the text is damaged or has another format
    static FactLines parse(String text) {
        String content = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!content.startsWith(FORMAT) || !text.equals(sealed(content))) {
            throw new IllegalArgumentException("it is damaged, or was written by a later release");
        }
        FactLines facts = new FactLines();
        content.lines().skip(1).forEach(facts.lines::add);
        return facts;
    }

    FactLines add(String name, Object value) {
        lines.add(name + "=" + value);
        return this;
    }

    FactLines addAll(String name, Extents extents) {
        extents.points().forEach(point -> add(name, point));
        return this;
    }

    List<String> all(String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    Optional<String> first(String name) {
        return all(name).stream().findFirst();
    }

    Extents extents(String name) {
        return Extents.of(all(name).stream().map(LogPrefix::parse));
    }

    String toText() {
        StringBuilder content = new StringBuilder(FORMAT);
        lines.forEach(line -> content.append(line).append('\n'));
        return sealed(content.toString());
    }

    static String hash(String text) {
        return HexFormat.of().formatHex(Digests.sha256().digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    private static String sealed(String content) {
        return content + CHECKSUM + hash(content) + "\n";
    }
}
