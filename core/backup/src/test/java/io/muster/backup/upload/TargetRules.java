package io.muster.backup.upload;

import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import io.muster.storage.SnapshotContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Makes a backup directory behave like a restrictive bucket, which also gives 403 for a missing key.
final class TargetRules implements BackupHost {
    /// The objects that can be neither replaced nor deleted.
    volatile Predicate<String> locked = _ -> false;
    /// The objects that cannot be written.
    volatile Predicate<String> refused = _ -> false;
    /// Whether the client repeats each upload, as after a lost response.
    volatile boolean repeats;
    /// Runs before each upload.
    volatile Consumer<String> beforePut = _ -> {};

    @Override
    public ObjectStore open(BackupUrl url, DiskReserve reserve) throws IOException {
        return new Restricted(ObjectStore.open(url, reserve), Path.of(url.toString()));
    }

    @Override
    public Worker start(String name, Runnable body) {
        return SYSTEM.start(name, body);
    }

    private final class Restricted implements ObjectStore {
        private final ObjectStore store;
        private final Path root;

        Restricted(ObjectStore store, Path root) {
            this.store = store;
            this.root = root;
        }

        @Override
        public void put(String name, SnapshotContent content) throws IOException {
            beforePut.accept(name);
            if (refused.test(name)) {
                throw new IOException("HTTP 503");
            }
            requireUnlocked(name);
            store.put(name, content);
            if (repeats) {
                requireUnlocked(name);
            }
        }

        @Override
        public void get(String name, Reader reader) throws IOException {
            try {
                store.get(name, reader);
            } catch (NoSuchFileException e) {
                throw new IOException("HTTP 403, AccessDenied", e);
            }
        }

        @Override
        public void list(String folder, String after, String before, Visitor visitor) throws IOException {
            store.list(folder, after, before, visitor);
        }

        @Override
        public List<String> folders() throws IOException {
            return store.folders();
        }

        @Override
        public void delete(String name) throws IOException {
            requireUnlocked(name);
            store.delete(name);
        }

        @Override
        public void discardUnfinished(String folder, Instant now, Instant superseded) {}

        @Override
        public void close() {
            store.close();
        }

        private void requireUnlocked(String name) throws IOException {
            if (locked.test(name) && Files.exists(root.resolve(name))) {
                throw new IOException("HTTP 403, RetentionPolicyNotMet");
            }
        }
    }
}
