package io.muster.member.backup;

import io.muster.common.os.Reason;
import io.muster.common.tls.Digests;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/// The passphrase that encrypts a backup.
public final class BackupKey {
    private static final int MAX_BYTES = 1024;

    private final String text;

    private BackupKey(String text) {
        this.text = text;
    }

    /// Reads a file with one line.
    ///
    /// @throws IOException naming the file, but none of its content
    public static BackupKey read(Path file) throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8)
                    .replace("\uFEFF", "")
                    .strip();
        } catch (IOException e) {
            throw new IOException("cannot read the backup key " + Reason.of(file, e), e);
        }
        if (!text.matches("[ -~]{32,255}")) {
            throw new IOException("the backup key " + file
                    + " is not one line of 32 to 255 ASCII characters; create it with: openssl rand -base64 32");
        }
        return new BackupKey(text);
    }

    public char[] passphrase() {
        return text.toCharArray();
    }

    /// Tells keys apart without revealing them.
    public String id() {
        return HexFormat.of()
                .formatHex(
                        Digests.sha256().digest(("muster backup key " + text).getBytes(StandardCharsets.UTF_8)), 0, 4);
    }
}
