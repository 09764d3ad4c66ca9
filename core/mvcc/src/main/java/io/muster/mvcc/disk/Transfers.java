package io.muster.mvcc.disk;

import io.muster.mvcc.backend.Checkpoint;
import io.muster.mvcc.backend.IncomingCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The directories next to the [Generation]s that hold files on their way between members.
///
/// - `checkpoint-N` is being sent. It ends with the process.
/// - `incoming-INDEX-ID` is being received, and is continued after a restart.
/// - `received-INDEX-ID` is complete and verified. Renaming it makes it a generation.
final class Transfers {
    private static final String CHECKPOINT = "checkpoint-";
    private static final String INCOMING = "incoming-";
    private static final String RECEIVED = "received-";

    private final Path root;
    private final AtomicLong checkpoints = new AtomicLong();
    private @Nullable IncomingFiles incoming;

    Transfers(Path root) {
        this.root = root;
    }

    Checkpoint checkpoint(RocksBackend backend) {
        String name = CHECKPOINT + checkpoints.incrementAndGet();
        Path directory = root.resolve(name);
        try {
            try {
                backend.checkpoint(directory);
                StoreFiles.restrict(directory);
                return new RocksCheckpoint(directory);
            } catch (IOException | RuntimeException e) {
                // RocksDB fills NAME.tmp first.
                delete(found -> found.equals(name) || found.equals(name + ".tmp"));
                throw e;
            }
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    synchronized IncomingCheckpoint receive(long appliedIndex, long id) {
        String suffix = appliedIndex + "-" + Long.toHexString(id);
        Path directory = root.resolve(INCOMING + suffix);
        Path accepted = root.resolve(RECEIVED + suffix);
        try {
            closeIncoming();
            if (Files.exists(accepted)) {
                Files.move(accepted, directory, StandardCopyOption.ATOMIC_MOVE);
            }
            deleteIncomingExcept(INCOMING + suffix);
            incoming = new IncomingFiles(directory, accepted);
            return incoming;
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    synchronized boolean hasReceived(long appliedIndex) {
        return !received(appliedIndex).isEmpty();
    }

    /// Makes the received files this generation, atomically and durably.
    synchronized void install(long appliedIndex, Generation generation) {
        try {
            Files.move(received(appliedIndex).getFirst(), generation.path(), StandardCopyOption.ATOMIC_MOVE);
            StoreFiles.sync(root);
            Files.deleteIfExists(generation.path().resolve(IncomingFiles.CONTENTS));
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    synchronized void discardIncoming() {
        try {
            closeIncoming();
            deleteIncomingExcept("");
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    /// Deletes the checkpoints, and keeps what was received.
    synchronized void reset() {
        try {
            closeIncoming();
            delete(name -> name.startsWith(CHECKPOINT));
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    private void closeIncoming() throws IOException {
        if (incoming != null) {
            incoming.close();
            incoming = null;
        }
    }

    // A received directory loses its name first, so that one with missing files is never installed.
    private void deleteIncomingExcept(String kept) throws IOException {
        for (Path accepted : list(name -> name.startsWith(RECEIVED))) {
            Path renamed = root.resolve(INCOMING + accepted.getFileName());
            StoreFiles.delete(renamed);
            Files.move(accepted, renamed, StandardCopyOption.ATOMIC_MOVE);
            StoreFiles.sync(root);
        }
        delete(name -> name.startsWith(INCOMING) && !name.equals(kept));
    }

    private List<Path> received(long appliedIndex) {
        try {
            return list(name -> name.startsWith(RECEIVED + appliedIndex + "-"));
        } catch (IOException e) {
            throw Failures.of(root, e);
        }
    }

    private void delete(Predicate<String> unwanted) throws IOException {
        for (Path directory : list(unwanted)) {
            StoreFiles.delete(directory);
        }
    }

    private List<Path> list(Predicate<String> wanted) throws IOException {
        return StoreFiles.entries(root).stream()
                .filter(path -> wanted.test(String.valueOf(path.getFileName())))
                .toList();
    }
}
