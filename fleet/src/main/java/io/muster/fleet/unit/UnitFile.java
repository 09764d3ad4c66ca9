package io.muster.fleet.unit;

import io.muster.common.tls.Digests;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A unit file, as its options in order. Sections are kept together, in the order in which they first
/// appear; comments are not kept. Keyspace, API and machines all have this text, and its hash is the unit's
/// version.
public record UnitFile(List<UnitOption> options) {
    /// The longest line that systemd's own parser, and the original, read.
    static final int LINE_MAX = 2048;

    public UnitFile {
        Map<String, List<UnitOption>> sections = new LinkedHashMap<>();
        options.forEach(option -> sections.computeIfAbsent(option.section(), _ -> new ArrayList<>())
                .add(option));
        options = sections.values().stream().flatMap(List::stream).toList();
    }

    /// Reads a unit file. Lines before the first section are ignored.
    ///
    /// @throws IllegalArgumentException with the reason when the text is no unit file
    public static UnitFile parse(String text) {
        return new UnitFile(new UnitParser(text).options());
    }

    /// The canonical text.
    public String text() {
        StringBuilder text = new StringBuilder();
        String section = null;
        for (UnitOption option : options) {
            if (!option.section().equals(section)) {
                text.append(section == null ? "" : "\n");
                section = option.section();
                text.append('[').append(section).append("]\n");
            }
            text.append(option.name()).append('=').append(option.value()).append('\n');
        }
        return text.toString();
    }

    /// The SHA-1 of the canonical text, which names it in the keyspace.
    public byte[] digest() {
        return Digests.sha1().digest(text().getBytes(StandardCharsets.UTF_8));
    }

    /// The digest in 40 hexadecimal digits.
    public String hash() {
        return HexFormat.of().formatHex(digest());
    }

    /// The values of an option, in order.
    public List<String> values(String section, String name) {
        return options.stream()
                .filter(option ->
                        option.section().equals(section) && option.name().equals(name))
                .map(UnitOption::value)
                .toList();
    }

    /// The last value of an option, which is the one that counts for most.
    public Optional<String> last(String section, String name) {
        List<String> values = values(section, name);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getLast());
    }

    /// Whether the file has such a section with at least one option.
    public boolean has(String section) {
        return options.stream().anyMatch(option -> option.section().equals(section));
    }
}
