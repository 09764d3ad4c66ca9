package io.muster.backup.upload;

import io.muster.backup.store.DiskReserve;
import io.muster.backup.store.ObjectStore;
import io.muster.common.etcd.BackupUrl;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// The target and the threads of a backup, which the simulator replaces. Time and waiting come from the member's
/// `Scheduler`.
public interface BackupHost {
    BackupHost SYSTEM = new BackupHost() {
        @Override
        public ObjectStore open(BackupUrl url, DiskReserve reserve) throws IOException {
            return ObjectStore.open(url, reserve);
        }

        @Override
        public Worker start(String name, Runnable body) {
            var ended = new CompletableFuture<Boolean>();
            Thread thread = Thread.ofPlatform().name(name).daemon().unstarted(() -> {
                try {
                    body.run();
                } finally {
                    ended.complete(true);
                }
            });
            // The S3 client finds its parts there.
            thread.setContextClassLoader(BackupHost.class.getClassLoader());
            thread.start();
            return new Worker(ended, thread::interrupt);
        }
    };

    /// A started thread.
    record Worker(CompletableFuture<?> ended, Runnable interrupt) {
        boolean isAlive() {
            return !ended.isDone();
        }
    }

    /// Opens a store without accessing it.
    ObjectStore open(BackupUrl url, DiskReserve reserve) throws IOException;

    /// Runs code that may block.
    Worker start(String name, Runnable body);
}
