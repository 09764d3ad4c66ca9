package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Cursor;
import io.muster.mvcc.backend.DamagedStoreException;
import io.muster.mvcc.backend.NoRows;
import io.muster.mvcc.backend.Table;
import io.muster.mvcc.backend.TableReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a copy of a damaged store, whose files it changes so that RocksDB opens them. A read fails with
/// [DamagedStoreException] only if it needs a damaged or missing part.
public final class DamagedFiles implements TableReader, AutoCloseable {
    private final @Nullable Path directory;
    private @Nullable Database database;
    private boolean rebuilt;
    private @Nullable DamagedFiles unlisted;

    /// @param root a copy of the directory of a [RocksDirectory]; it need not exist
    public DamagedFiles(Path root) throws IOException {
        Path found = Generation.list(root).reversed().stream()
                .filter(Generation::isComplete)
                .map(Generation::path)
                .findFirst()
                .orElse(null);
        this.directory = found;
        if (found == null) {
            return;
        }
        NativeLibrary.load();
        for (Path blob : files(found, "\\d+\\.blob")) {
            repairFrame(blob);
        }
        // RocksDB deletes a MANIFEST once CURRENT names the next. If there are two, the second may be unfinished.
        List<Path> manifests = files(found, "MANIFEST-\\d+");
        try {
            try {
                database = Database.open(found, Database.Mode.SALVAGE);
            } catch (DamagedStoreException e) {
                if (manifests.size() != 1) {
                    throw e;
                }
                open(found, String.valueOf(manifests.getFirst().getFileName()));
            }
        } catch (DamagedStoreException _) {
            ignoreManifest();
        }
        // A MANIFEST that has lost its end lists the inputs of a compaction, and not its outputs.
        if (hasUnlistedTables() && !listedTables().stream().allMatch(name -> Files.exists(found.resolve(name)))) {
            ignoreManifest();
        }
    }

    private DamagedFiles(DamagedFiles listed) throws IOException {
        this.directory = listed.directory;
        ignoreManifest();
    }

    /// The rows of all files that can be opened, until [#close]. RocksDB reads nothing of a table if one of its listed
    /// files is unusable, but the other files still have their rows, which may be outdated.
    public TableReader anyFile() throws IOException {
        if (!rebuilt && unlisted == null) {
            unlisted = new DamagedFiles(this);
        }
        return unlisted == null ? this : unlisted;
    }

    /// Whether the MANIFEST lacks table files. It has then lost its end, or the member stopped while it wrote them.
    public boolean hasUnlistedTables() throws IOException {
        Set<String> listed = listedTables();
        return directory != null
                && files(directory, "\\d+\\.sst").stream()
                        .anyMatch(file -> !listed.contains(String.valueOf(file.getFileName())));
    }

    private Set<String> listedTables() {
        return database == null ? Set.of() : database.liveFiles().tables().keySet();
    }

    /// Reads all files in the directory instead of those that the MANIFEST lists. Nothing then shows that a file is
    /// missing or obsolete, so rows may be outdated.
    public void ignoreManifest() throws IOException {
        if (directory != null && !rebuilt) {
            close();
            RebuiltManifest.write(directory, files(directory, "\\d+\\.sst"), files(directory, "\\d+\\.blob"));
            open(directory, RebuiltManifest.NAME);
            rebuilt = true;
        }
    }

    /// See [#ignoreManifest], which also happens if the MANIFEST is unreadable.
    public boolean ignoresManifest() {
        return rebuilt;
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
        if (database != null && !rebuilt) {
            return database.get(table, key);
        }
        try (Cursor rows = scan(table, key, Arrays.copyOf(key, key.length + 1))) {
            return rows.next() ? rows.value() : null;
        }
    }

    @Override
    public Cursor scan(Table table, byte[] from, byte @Nullable [] to) {
        return database == null ? NoRows.INSTANCE : database.scan(table, from, to);
    }

    @Override
    public void close() {
        if (unlisted != null) {
            unlisted.close();
            unlisted = null;
        }
        if (database != null) {
            database.close();
            database = null;
        }
    }

    private void open(Path store, String manifest) throws IOException {
        Files.writeString(store.resolve("CURRENT"), manifest + "\n");
        database = Database.open(store, Database.Mode.SALVAGE);
    }

    /// RocksDB reads no value of a file with a bad header or footer, although each value has its own checksum. The new
    /// footer is appended, because the file may have lost its end.
    private static void repairFrame(Path blob) throws IOException {
        ByteBuffer footer = ByteBuffer.allocate(FileCheck.BLOB_FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        footer.putInt(FileCheck.BLOB_MAGIC).putInt(28, FileCheck.checksum(footer, 28));
        try (RandomAccessFile file = new RandomAccessFile(blob.toFile(), "rw")) {
            file.write(
                    FileCheck.blobHeader(RebuiltManifest.familyId(Table.VALUES)).array());
            file.seek(file.length());
            file.write(footer.array());
        }
    }

    private static List<Path> files(Path directory, String names) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(names))
                    .sorted(Comparator.comparingLong(RebuiltManifest::number))
                    .toList();
        }
    }
}
