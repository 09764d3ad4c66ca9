package io.muster.common.secret;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/// The stored form of a [SecretHistory]. It has fingerprints only.
///
/// @param settled the secrets whose removal from the file would drop them; the first signs
/// @param dropped oldest first
record SecretRecord(List<String> settled, List<String> dropped) {
    static final SecretRecord NONE = new SecretRecord(List.of(), List.of());

    private static final String FORMAT = "format=1";
    private static final String SETTLED = "settled=";
    private static final String DROPPED = "dropped=";

    /// Empty if the file is missing or unreadable. The intact lines of a damaged file still count.
    static Optional<SecretRecord> read(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        List<String> settled = new ArrayList<>();
        List<String> dropped = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                if (line.matches(SETTLED + "[0-9a-f]{16}")) {
                    settled.add(line.substring(SETTLED.length()));
                } else if (line.matches(DROPPED + "[0-9a-f]{16}")) {
                    dropped.add(line.substring(DROPPED.length()));
                } else if (!line.equals(FORMAT)) {
                    warn(file, "it has a malformed line");
                }
            }
            return Optional.of(new SecretRecord(settled, dropped));
        } catch (IOException e) {
            warn(file, Reason.of(e));
            return Optional.empty();
        }
    }

    String text() {
        var text = new StringBuilder(FORMAT + "\n");
        settled.forEach(fingerprint -> text.append(SETTLED).append(fingerprint).append('\n'));
        dropped.forEach(fingerprint -> text.append(DROPPED).append(fingerprint).append('\n'));
        return text.toString();
    }

    private static void warn(Path file, String cause) {
        LoggerFactory.getLogger(SecretRecord.class)
                .warn(
                        "a dropped cluster secret may be missing from {}: {}; copy that file from another server",
                        file,
                        cause);
    }
}
