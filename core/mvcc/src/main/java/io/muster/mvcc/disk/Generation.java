package io.muster.mvcc.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The directory `store-N` of one database. The empty file `store-N.incomplete` exists while it is created, filled or
/// deleted, so each of these takes effect in one step, and a store that has lost files is never taken for garbage.
record Generation(Path root, long number) {
    private static final Pattern NAME = Pattern.compile("store-([1-9]\\d{0,17})(\\.incomplete)?");

    /// The complete and the incomplete ones, oldest first.
    static List<Generation> list(Path root) {
        try {
            return StoreFiles.entries(root).stream()
                    .map(path -> NAME.matcher(path.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> new Generation(root, Long.parseLong(name.group(1))))
                    .distinct()
                    .sorted(Comparator.comparingLong(Generation::number))
                    .toList();
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    /// Removes the root if it is empty.
    static void removeRoot(Path root) {
        try {
            if (!Files.isSymbolicLink(root) && StoreFiles.entries(root).isEmpty()) {
                Files.deleteIfExists(root);
            }
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    Path path() {
        return root.resolve("store-" + number);
    }

    boolean isComplete() {
        return !Files.exists(marker());
    }

    /// Creates it empty and incomplete.
    void create() {
        try {
            StoreFiles.createDirectory(root.toAbsolutePath());
            mark();
            StoreFiles.delete(path());
            StoreFiles.createDirectory(path().toAbsolutePath());
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    void complete() {
        try {
            Files.deleteIfExists(marker());
            StoreFiles.sync(root);
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    void delete() {
        try {
            if (Files.exists(path())) {
                mark();
                StoreFiles.delete(path());
                StoreFiles.sync(root);
            }
            Files.deleteIfExists(marker());
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    /// RocksDB creates files by the umask. The directory keeps others out, but a copy of the files would not.
    void restrictFiles() {
        try {
            StoreFiles.restrictFiles(path());
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    private Path marker() {
        return root.resolve("store-" + number + ".incomplete");
    }

    private void mark() throws IOException {
        if (isComplete()) {
            Files.createFile(
                    marker(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        StoreFiles.sync(root);
    }
}
