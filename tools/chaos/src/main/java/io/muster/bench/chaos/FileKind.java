package io.muster.bench.chaos;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The kinds of files that a member stores.
enum FileKind {
    WAL(".*\\.log"),
    /// The last record of the WAL.
    WAL_END(".*\\.log"),
    SNAPSHOT("snap/.*\\.snap"),
    SST("v3/store-\\d+/.*\\.sst"),
    BLOB("v3/store-\\d+/.*\\.blob"),
    MANIFEST("v3/store-\\d+/MANIFEST-\\d+"),
    CURRENT("v3/store-\\d+/CURRENT"),
    /// The files that say who the member is, and their copies.
    IDENTITY("(identity|history)(\\.copy)?"),
    /// The other files in `member` itself.
    SMALL_FILE("(?!identity|history)[^/]+");

    private final String names;

    FileKind(String names) {
        this.names = names;
    }

    /// Whether a running member checks such files. It reads the others only when it starts.
    boolean isCheckedInBackground() {
        return compareTo(BLOB) <= 0;
    }

    /// A member's files of this kind that are not empty, ordered by name.
    List<Path> files(MemberDisks disks) throws IOException {
        Path root = isWal() ? disks.walDir() : disks.dataDir().resolve("member");
        Pattern pattern = Pattern.compile(names);
        try (Stream<Path> all = Files.walk(root, isWal() ? 1 : 3)) {
            List<Path> files = all.filter(file ->
                            pattern.matcher(root.relativize(file).toString()).matches())
                    .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .sorted()
                    .toList();
            return this == WAL_END && !files.isEmpty() ? List.of(files.getLast()) : files;
        }
    }

    /// Whether newer files have taken the place of one that is kept, so that the member no longer checks or needs it.
    boolean isSuperseded(Path file, MemberDisks disks) throws IOException {
        if (!isWal() && this != SNAPSHOT) {
            // The WAL has grown beyond the end that this file records. The next clean stop rewrites it.
            return file.endsWith("wal-end");
        }
        List<Path> files = (isWal() ? WAL : SNAPSHOT).files(disks);
        if (!files.contains(file) || file.equals(files.getLast())) {
            return false;
        }
        Path snapshot = SNAPSHOT.files(disks).getLast();
        return !isWal() || Files.getLastModifiedTime(snapshot).compareTo(Files.getLastModifiedTime(file)) > 0;
    }

    /// A position in the part of a file that is in use.
    int position(Path file, int pick) throws IOException {
        int used = isWal() ? LogTail.end(ByteBuffer.wrap(Files.readAllBytes(file))) : (int) Files.size(file);
        return this == WAL_END ? used - 1 : Math.floorMod(pick, used);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private boolean isWal() {
        return this == WAL || this == WAL_END;
    }
}
