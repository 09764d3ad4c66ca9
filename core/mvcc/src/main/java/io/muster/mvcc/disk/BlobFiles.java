package io.muster.mvcc.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// The blob files of a database.
final class BlobFiles {
    private BlobFiles() {}

    /// RocksDB notices a missing or truncated table file when it opens, but such a blob file only at a read.
    ///
    /// Reads no file if their sizes add up. A different sum proves nothing, because a merge may be running.
    static void requireComplete(RocksDB db, Path directory) throws RocksDBException {
        List<Path> files = live(db, directory);
        long bytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
        if (bytes == db.getAggregatedLongProperty("rocksdb.live-blob-file-size")) {
            return;
        }
        for (Path file : files) {
            try {
                if (!hasFooter(file)) {
                    throw Failures.truncated(directory, file);
                }
            } catch (NoSuchFileException _) {
                // A merge may have deleted it since it was listed.
                if (live(db, directory).contains(file)) {
                    throw Failures.missing(directory, file);
                }
            } catch (IOException e) {
                throw Failures.of(directory, e);
            }
        }
    }

    /// All that the directory holds, used or not.
    static List<Path> in(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("\\d{1,18}\\.blob"))
                    .toList();
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
    }

    /// RocksDB never deletes a blob file without a footer, which an interrupted flush or merge leaves.
    ///
    /// @param earlier the files from before the database was opened, so that no running merge is writing them
    static void deleteUnused(RocksDB db, Path directory, List<Path> earlier) throws RocksDBException {
        Set<Long> used = live(db, directory).stream().map(BlobFiles::number).collect(Collectors.toSet());
        try {
            for (Path file : earlier) {
                if (!used.contains(number(file))) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            throw Failures.of(directory, e);
        }
    }

    /// Oldest first.
    static List<Long> sizes(RocksDB db) throws RocksDBException {
        return live(db, Path.of(db.getName())).stream()
                .sorted(Comparator.comparingLong(BlobFiles::number))
                .map(file -> file.toFile().length())
                .toList();
    }

    private static long number(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()).replace(".blob", ""));
    }

    private static List<Path> live(RocksDB db, Path directory) throws RocksDBException {
        return db.getLiveFiles(false).files.stream()
                .filter(name -> name.endsWith(".blob"))
                .map(name -> Path.of(directory.toString(), name))
                .toList();
    }

    /// RocksDB writes and syncs the footer before it lists a file.
    private static boolean hasFooter(Path file) throws IOException {
        long start = Files.size(file) - FileCheck.BLOB_FOOTER_BYTES;
        if (start < 0) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file)) {
            ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            while (magic.hasRemaining()) {
                if (channel.read(magic, start + magic.position()) < 0) {
                    return false;
                }
            }
            return magic.getInt(0) == FileCheck.BLOB_MAGIC;
        }
    }
}
