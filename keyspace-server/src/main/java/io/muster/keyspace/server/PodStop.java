package io.muster.keyspace.server;

import io.muster.keyspace.server.pod.ScaleDown;
import io.muster.storage.DataDir;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// What a pod waits for between SIGTERM and its stop.
///
/// @param started completes with the server, or fails with its start
record PodStop(Path dataDir, Future<RunningServer> started) implements Runnable {
    // The grace period may be days, and only a member that serves can tell whether it is needed.
    private static final Duration WAIT_MAX = Duration.ofSeconds(100);

    @Override
    public void run() {
        try {
            // A member that is still starting may be needed for the quorum too.
            if (DataDir.isOurs(dataDir)
                    && started.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS) instanceof KeyspaceServer server) {
                // A repair ends one run of the member, and the next run needs its own permission.
                Optional<ServingMember> run = server.awaitServing(WAIT_MAX);
                while (run.isPresent() && !awaitPermission(server, run.get())) {
                    run = server.awaitServing(WAIT_MAX);
                }
            }
        } catch (InterruptedException | ExecutionException | CancellationException | TimeoutException e) {
            // There is no member to wait for.
        }
    }

    private static boolean awaitPermission(KeyspaceServer server, ServingMember run) throws InterruptedException {
        if (run.services().isEmpty()) {
            server.awaitStopFor(WAIT_MAX);
            return true;
        }
        Optional<ScaleDown> scaleDown = run.services().get().scaleDown();
        return scaleDown.isEmpty() || scaleDown.get().awaitPermissionToStop();
    }
}
