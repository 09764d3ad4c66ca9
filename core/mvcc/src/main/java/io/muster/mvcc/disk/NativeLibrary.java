package io.muster.mvcc.disk;

import io.muster.common.os.Jars;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/// Loads RocksDB's native library. The distribution has it beside the jar, so that `/tmp` may be read-only or `noexec`.
/// Elsewhere, as in unit tests, RocksDB extracts it from its jar.
final class NativeLibrary {
    // After any failure except an I/O error, RocksDB's loader waits for itself and then reports a timeout.
    private static @Nullable String finalFailure;

    private NativeLibrary() {}

    static synchronized void load() {
        Path directory = Jars.of(RocksDB.class).map(Path::getParent).orElse(null);
        if (directory == null) {
            // nested in the jar of a program that embeds Muster
            loadFromJar();
            return;
        }
        // The name that RocksDB looks for in a directory; the library in its jar has another.
        try (DirectoryStream<Path> libraries = Files.newDirectoryStream(directory, "librocksdbjnijni-*")) {
            if (libraries.iterator().hasNext()) {
                RocksDB.loadLibrary(List.of(directory.toString()));
                return;
            }
        } catch (IOException | UnsatisfiedLinkError | RuntimeException e) {
            String message = "cannot load RocksDB from " + directory + ": " + e.getMessage()
                    + "; the v3 API needs Muster's complete distribution and the C++ runtime (Debian: libstdc++6)";
            throw new UncheckedIOException(message, new IOException(message, e));
        }
        loadFromJar();
    }

    private static void loadFromJar() {
        if (finalFailure != null) {
            throw jarFailure(new IllegalStateException(finalFailure));
        }
        try {
            RocksDB.loadLibrary();
        } catch (UnsatisfiedLinkError | RuntimeException e) {
            if (!(e.getCause() instanceof IOException)) {
                finalFailure = e.getMessage();
            }
            throw jarFailure(e);
        }
    }

    private static UncheckedIOException jarFailure(Throwable cause) {
        String message = "cannot load RocksDB from its jar: " + cause.getMessage()
                + "; the v3 API needs Muster's complete distribution, or as a library the C++ runtime and a java.io.tmpdir (now "
                + System.getProperty("java.io.tmpdir") + ") that is writable and not mounted noexec";
        return new UncheckedIOException(message, new IOException(message, cause));
    }
}
