package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Backend;
import io.muster.mvcc.backend.BackendDirectory;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's backends on disk. The current one is the newest complete [Generation]; all others are deleted. The
/// directory is created, and RocksDB loaded, only when there is something to store.
public final class RocksDirectory implements BackendDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(RocksDirectory.class);

    private final Path root;
    private final boolean readOnly;

    private @Nullable RocksBackend current;
    private @Nullable RocksBackend staged;
    private long lastNumber;

    public RocksDirectory(Path root) {
        this(root, false);
    }

    private RocksDirectory(Path root, boolean readOnly) {
        this.root = root;
        this.readOnly = readOnly;
    }

    /// Changes no file.
    public static RocksDirectory readOnly(Path root) {
        return new RocksDirectory(root, true);
    }

    @Override
    public synchronized Backend current() {
        if (current == null) {
            Generation newest = recover();
            current = newest == null
                    ? RocksBackend.empty(new Generation(root, ++lastNumber), false, readOnly)
                    : RocksBackend.existing(newest, readOnly);
        }
        return current;
    }

    @Override
    public synchronized Staging stage() {
        requireWritable();
        abandon(staged);
        // The current backend needs its number first, because the higher one wins.
        if (current == null && recover() == null) {
            current = RocksBackend.empty(new Generation(root, ++lastNumber), false, false);
        }
        RocksBackend backend = RocksBackend.empty(new Generation(root, ++lastNumber), true, false);
        staged = backend;
        return new Staging() {
            @Override
            public Backend backend() {
                return backend;
            }

            @Override
            public void commit() {
                // the long part, without the lock
                backend.flush();
                promote(backend);
            }

            @Override
            public void close() {
                abandon(backend);
            }
        };
    }

    @Override
    public synchronized void discard() {
        requireWritable();
        close();
        // oldest first, so that a crash cannot bring an old one back
        Generation.list(root).forEach(Generation::delete);
        Generation.removeRoot(root);
    }

    @Override
    public synchronized void close() {
        try {
            closeCurrent();
        } finally {
            abandon(staged);
        }
    }

    /// Deletes what a crash has left, and returns the current generation if there is one.
    private @Nullable Generation recover() {
        List<Generation> all = Generation.list(root);
        Generation newest = all.reversed().stream()
                .filter(Generation::isComplete)
                .findFirst()
                .orElse(null);
        for (Generation generation : all) {
            lastNumber = Math.max(lastNumber, generation.number());
            boolean inUse = generation.equals(newest) || (staged != null && generation.equals(staged.generation()));
            if (!inUse && !readOnly) {
                generation.delete();
            }
        }
        return newest;
    }

    private synchronized void promote(RocksBackend backend) {
        if (!backend.equals(staged)) {
            throw Failures.closed();
        }
        backend.commit();
        staged = null;
        RocksBackend previous = current;
        current = backend;
        try {
            if (previous != null) {
                previous.close();
            }
            var _ = recover();
        } catch (UncheckedIOException e) {
            // The commit has happened, and the next start deletes the files.
            LOG.warn("cannot delete the previous v3 store: {}", e.getMessage());
        }
    }

    private synchronized void abandon(@Nullable RocksBackend backend) {
        if (backend != null && backend.equals(staged)) {
            staged = null;
            backend.close();
            backend.generation().delete();
        }
    }

    private void closeCurrent() {
        RocksBackend backend = current;
        current = null;
        if (backend != null) {
            backend.close();
        }
    }

    private void requireWritable() {
        if (readOnly) {
            throw new IllegalStateException("the v3 store in " + root + " is open for reading only");
        }
    }
}
