package io.muster.backup.store;

import io.muster.common.etcd.BackupUrl;
import io.muster.http.client.ProxyRules;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The objects at a backup URL. Names are relative to it, with `/` after a folder. May be used from any thread.
public interface ObjectStore extends AutoCloseable {
    /// The user of an object's bytes.
    interface Reader {
        void read(InputStream in) throws IOException;
    }

    /// The user of a listing.
    interface Visitor {
        /// Gets a name without the folder.
        void visit(String name, long size) throws IOException;
    }

    /// Opens a store without accessing it. A failure is reported at once.
    static ObjectStore open(BackupUrl url, DiskReserve reserve) throws IOException {
        return open(url, reserve, new ReadRetries(Duration.ZERO, _ -> {}));
    }

    /// Opens a store for a long read, which outlasts a minute without the server.
    static ObjectStore openForRestore(BackupUrl url, Consumer<String> warnings) throws IOException {
        return open(url, DiskReserve.NONE, new ReadRetries(Duration.ofMinutes(1), warnings));
    }

    private static ObjectStore open(BackupUrl url, DiskReserve reserve, ReadRetries retries) throws IOException {
        return switch (url) {
            case BackupUrl.Directory(String path) -> new DirectoryStore(Path.of(path), reserve);
            case BackupUrl.S3 bucket -> S3Store.open(bucket, ProxyRules.of(System.getenv()), retries);
        };
    }

    /// Creates or replaces an object durably. It never appears in part.
    void put(String name, SnapshotContent content) throws IOException;

    /// Reads an object.
    ///
    /// @throws NoSuchFileException if it does not exist
    void get(String name, Reader reader) throws IOException;

    /// Visits the objects in a folder whose names sort between the exclusive bounds, in any order. Some servers
    /// list nothing after a bound that has a slash.
    void list(String folder, String after, String before, Visitor visitor) throws IOException;

    /// The first names in a folder that sort after a bound, in ascending order.
    default List<String> first(String folder, String after, int count) throws IOException {
        TreeSet<String> names = new TreeSet<>();
        list(folder, after, "~", (name, _) -> {
            names.add(name);
            if (names.size() > count) {
                names.pollLast();
            }
        });
        return List.copyOf(names);
    }

    /// The top-level folders, without the slash. Some may be empty.
    List<String> folders() throws IOException;

    /// Deletes an object, if it exists.
    void delete(String name) throws IOException;

    /// Frees the space of uploads into a top-level folder that were abandoned.
    ///
    /// @param superseded the time of a complete snapshot, which makes earlier uploads needless
    void discardUnfinished(String folder, Instant now, Instant superseded) throws IOException;

    @Override
    void close();
}
