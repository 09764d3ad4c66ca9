package io.muster.keyspace.server;

import io.muster.storage.DataDir;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/// What a pod waits for between SIGTERM and its stop.
///
/// @param started completes with the server, or fails with its start
record PodStop(Path dataDir, Future<RunningServer> started) implements Runnable {
    @Override
    public void run() {
        try {
            // A member that is still starting may be needed for the quorum too.
            if (DataDir.isOurs(dataDir) && started.get() instanceof KeyspaceServer server) {
                Optional<ServingMember.Services> services = server.current().services();
                if (services.isEmpty()) {
                    server.awaitStop();
                } else if (services.get().scaleDown().isPresent()) {
                    services.get().scaleDown().get().awaitCompletion();
                }
            }
        } catch (InterruptedException | ExecutionException | CancellationException e) {
            // There is no member to wait for.
        }
    }
}
