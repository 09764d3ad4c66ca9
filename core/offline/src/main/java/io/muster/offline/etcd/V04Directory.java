package io.muster.offline.etcd;

import io.muster.common.os.Reason;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files of a machine of etcd 0.4 in a data directory.
///
/// @param log the log; it may be missing when there are snapshots
/// @param conf what the machine knew of the others, and a commit index, when either last changed
/// @param snapshots the snapshots, the newest first
record V04Directory(Path log, Path conf, List<Path> snapshots) {
    private static final Pattern SNAPSHOT = Pattern.compile("(\\d{1,18})_(\\d{1,18})\\.ss");
    private static final Pattern FIRST_LENGTH = Pattern.compile(" *[0-9a-f]{1,8}\n");
    private static final int LENGTH_BYTES = 9;

    /// Looks for the files; empty when there are none.
    ///
    /// @throws UnusableDataDir when the directory is only the folder of the snapshots
    static Optional<V04Directory> find(Path dataDir) throws IOException {
        if (!snapshots(dataDir).isEmpty()) {
            throw new UnusableDataDir(dataDir + " is a folder in the data directory of etcd 0.4; use --data-dir="
                    + dataDir.toAbsolutePath().normalize().getParent());
        }
        Path log = dataDir.resolve("log");
        Path conf = dataDir.resolve("conf");
        List<Path> snapshots = snapshots(dataDir.resolve("snapshot"));
        boolean isThere = !snapshots.isEmpty() || (hasContent(log) && (Files.exists(conf) || beginsWithLength(log)));
        return isThere ? Optional.of(new V04Directory(log, conf, snapshots)) : Optional.empty();
    }

    /// @throws UnusableDataDir when a file is missing that every machine has
    void checkIsWhole() {
        for (Path file : List.of(log, conf)) {
            if (!Files.exists(file)) {
                throw new UnusableDataDir(file + " is missing; copy the whole directory of etcd 0.4");
            }
        }
    }

    private static boolean hasContent(Path file) throws IOException {
        return Files.isRegularFile(file) && Files.size(file) > 0;
    }

    private static boolean beginsWithLength(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            String begin = new String(in.readNBytes(LENGTH_BYTES), StandardCharsets.ISO_8859_1);
            return FIRST_LENGTH.matcher(begin).matches();
        }
    }

    private static List<Path> snapshots(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        record Named(long term, long index, Path path) {}
        List<Named> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
                if (name.matches()) {
                    found.add(new Named(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)), file));
                }
            }
        } catch (IOException e) {
            throw new IOException(Reason.of(directory, e), e);
        }
        return found.stream()
                .sorted(Comparator.comparingLong(Named::index)
                        .thenComparingLong(Named::term)
                        .reversed())
                .map(Named::path)
                .toList();
    }
}
