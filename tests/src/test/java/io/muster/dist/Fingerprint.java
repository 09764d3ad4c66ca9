package io.muster.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/// Short hashes of a build's inputs. A result that is named after them is never stale.
final class Fingerprint {
    private Fingerprint() {}

    static String of(String... parts) {
        return UUID.nameUUIDFromBytes(String.join("\0", parts).getBytes(UTF_8))
                .toString()
                .replace("-", "")
                .substring(0, 12);
    }

    /// Covers names, modes, times and contents of these files and directories. The times count because the CDS
    /// archives depend on them.
    static String ofFiles(Path... roots) {
        List<String> parts = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.sorted().toList()) {
                    parts.add(root.relativize(file) + " " + describe(file));
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + root, e);
            }
        }
        return of(parts.toArray(String[]::new));
    }

    private static String describe(Path file) throws IOException {
        if (Files.isSymbolicLink(file)) {
            return Files.readSymbolicLink(file).toString();
        }
        if (Files.isDirectory(file)) {
            return "directory";
        }
        CRC32C checksum = new CRC32C();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(file), checksum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return Files.getAttribute(file, "unix:mode") + " " + Files.getLastModifiedTime(file) + " "
                + checksum.getValue();
    }
}
