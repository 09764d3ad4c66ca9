package io.muster.mvcc.disk;

import io.muster.mvcc.backend.DamagedStoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// One pass over the files of an open database. It pins no file: compactions delete what they like, and a failure
/// counts only if the database still lists the file afterwards. Files that appear during the pass are left to the next.
final class Verification {
    /// The files that a database uses.
    ///
    /// @param tables the size of each table file
    /// @param manifestBytes 0 if the database is not the one that writes the MANIFEST
    record Live(Map<String, Long> tables, TreeSet<String> names, long manifestBytes) {
        static Live of(RocksDB db, boolean writing) throws RocksDBException {
            Map<String, Long> tables = new HashMap<>();
            db.getLiveFilesMetaData().forEach(file -> tables.put(name(file.fileName()), file.size()));
            RocksDB.LiveFiles files = db.getLiveFiles(false);
            TreeSet<String> names = new TreeSet<>();
            files.files.forEach(file -> names.add(name(file)));
            return new Live(tables, names, writing ? files.manifestFileSize : 0);
        }

        private static String name(String path) {
            return path.substring(path.lastIndexOf('/') + 1);
        }
    }

    private interface Check {
        void run(FileCheck file) throws IOException;
    }

    private final Path directory;
    private final Supplier<Live> live;
    private final int blobFamilyId;
    private final LongConsumer afterBytes;

    Verification(Path directory, Supplier<Live> live, int blobFamilyId, LongConsumer afterBytes) {
        this.directory = directory;
        this.live = live;
        this.blobFamilyId = blobFamilyId;
        this.afterBytes = afterBytes;
    }

    void run() {
        Live files = live.get();
        checkManifest(files);
        for (String name : files.names()) {
            Long tableBytes = files.tables().get(name);
            try {
                if (tableBytes != null) {
                    check(name, file -> file.table(tableBytes));
                    checkBlocks(directory.resolve(name));
                } else if (name.endsWith(".blob")) {
                    check(name, file -> file.blobs(blobFamilyId));
                }
            } catch (DamagedStoreException e) {
                if (live.get().names().contains(name)) {
                    throw e;
                }
            }
        }
    }

    private void checkManifest(Live files) {
        try {
            String name = currentManifest();
            try {
                check(name, file -> file.manifest(files.names().contains(name) ? files.manifestBytes() : 0));
            } catch (DamagedStoreException e) {
                // RocksDB replaces a MANIFEST that has grown large.
                if (currentManifest().equals(name)) {
                    throw Files.exists(directory.resolve(name))
                            ? e
                            : Failures.damagedFile(directory.resolve(name), "is missing, but CURRENT names it", e);
                }
            }
        } catch (DamagedStoreException e) {
            // throws if the files are gone because the store was replaced
            var _ = live.get();
            throw e;
        }
    }

    private String currentManifest() {
        Path file = directory.resolve("CURRENT");
        try {
            String content = Files.readString(file, StandardCharsets.ISO_8859_1);
            if (!content.matches("MANIFEST-\\d+\n")) {
                throw Failures.damagedFile(file, "names no MANIFEST", new IOException(file.toString()));
            }
            return content.strip();
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private void check(String name, Check check) {
        Path path = directory.resolve(name);
        try (FileCheck file = new FileCheck(path, afterBytes)) {
            check.run(file);
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /// A reader of its own, so that no block comes from the database's cache. `verifyChecksum` skips the parts of
    /// a partitioned filter, but a reader that has a filter and a cache reads them when it opens.
    private static void checkBlocks(Path file) {
        try (Cache cache = new LRUCache(1 << 20, 0);
                BloomFilter filter = new BloomFilter();
                Options options = new Options()
                        .setTableFormatConfig(new BlockBasedTableConfig()
                                .setBlockCache(cache)
                                .setFilterPolicy(filter)
                                .setCacheIndexAndFilterBlocks(true));
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            throw Failures.ofTable(file, e);
        }
    }

    private RuntimeException unreadable(Path file, IOException e) {
        if (e instanceof NoSuchFileException) {
            return Failures.missing(directory, file);
        }
        return Failures.isMediaError(String.valueOf(e.getMessage()))
                ? Failures.damagedFile(file, "cannot be read: " + e.getMessage(), e)
                : Failures.of(directory, e);
    }
}
