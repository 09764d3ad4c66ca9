package io.muster.keyspace.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// Data directories that older builds and the original etcd left, each as it was.
public final class OldData {
    /// The clock was ten years ahead for the first write. What was set with a time to live of two seconds afterwards
    /// was still there when the member stopped.
    public static final String CLOCK_AHEAD = "clock-ahead.zip";

    /// Three members of etcd 3.4.23, `m1` to `m3`, killed after the last of twelve writes to `/last` was acknowledged.
    /// The zeros at the end of their logs are left out.
    public static final String OF_ETCD = "etcd-3.4.zip";

    private OldData() {}

    /// Lays one down.
    public static void unpack(String name, Path into) throws IOException {
        try (InputStream encoded = OldData.class.getResourceAsStream("/data/" + name);
                ZipInputStream files = new ZipInputStream(Objects.requireNonNull(encoded))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                Path to = into.resolve(file.getName());
                Files.createDirectories(Objects.requireNonNull(to.getParent()));
                Files.copy(files, to);
            }
        }
    }
}
