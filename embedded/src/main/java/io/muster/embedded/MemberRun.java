package io.muster.embedded;

import io.muster.host.process.StartFailure;
import io.muster.keyspace.server.KeyspaceServer;
import io.muster.keyspace.server.RunningServer;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.member.MemberStores;
import io.muster.member.replica.Machine;
import io.muster.mvcc.api.Result;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A member from one start to its stop.
final class MemberRun {
    private static final long READ_TIMEOUT_MILLIS = 500;
    // The caller may be waiting to start the members that would grant the repair.
    private static final Duration REPAIR_LIMIT = Duration.ofSeconds(15);
    private static final Pattern PEER_FLAG_ADVICE = Pattern.compile("; stop what uses .*--listen-peer-urls.*");

    private final String name;
    private final MemberThreads threads;
    private final KeyspaceServer server;
    private boolean stopRequested;
    private boolean stoppedItself;

    /// Returns when the member listens.
    ///
    /// @param connected whether it may exchange messages with other members
    MemberRun(ServerConfig config, BooleanSupplier connected) {
        name = config.name();
        threads = new MemberThreads(name);
        Machine machine = Machine.embedded(
                (_, _) -> connected.getAsBoolean() && !threads.hasFault(), threads, threads::threadFailed);
        server = threads.call("start member " + name, () -> open(config, machine));
        // Closing waits for the thread that has met the fault, and after a fault it may be impossible to start another.
        Thread.ofPlatform().name("muster: halt " + name).daemon().start(this::closeAfterFault);
    }

    boolean isRunning() {
        return !threads.hasFault() && !server.isStopped();
    }

    Optional<MusterException> fault() {
        return threads.fault().map(line -> new MusterException(name + ": " + line));
    }

    MemberStores view() {
        return server.view();
    }

    /// Whether a quorum confirms that this member's log and v2 keys are up to date.
    boolean hasQuorum() {
        return isRunning()
                && view().status().leaderId() != 0
                && view().keyspace()
                        .barrier()
                        .thenApply(Optional::isEmpty)
                        .completeOnTimeout(false, READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
    }

    /// As [#hasQuorum], but also for the v3 store, which applies entries later. An unused store is not loaded.
    boolean isCaughtUp() {
        return hasQuorum()
                && (!view().v3InUse().isDone()
                        || view().v3()
                                .linearize()
                                .thenApply(result -> result instanceof Result.Ok<?>)
                                .completeOnTimeout(false, READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                                .join());
    }

    /// Whether it has left the cluster; known after [#stop].
    boolean wasRemoved() {
        return stoppedItself || view().wasRemoved(view().id());
    }

    void stop() {
        stoppedItself |= !stopRequested && !threads.hasFault() && server.isStopped();
        stopRequested = true;
        threads.call("stop member " + name, Executors.callable(server::close));
        threads.finish();
    }

    private void closeAfterFault() {
        try {
            if (threads.awaitFault()) {
                server.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static KeyspaceServer open(ServerConfig config, Machine machine) throws StartFailure, InterruptedException {
        try {
            RunningServer started = RunningServer.start(config, machine, REPAIR_LIMIT);
            if (started instanceof KeyspaceServer member) {
                return member;
            }
            started.close();
            throw new MusterException(config.dataDir() + " belongs to a proxy; choose another directory");
        } catch (StartFailure e) {
            throw withoutPeerFlag(e);
        } finally {
            // Jetty sets it when it is loaded. The library's jar gives it a private name.
            System.clearProperty("jetty.git.hash");
        }
    }

    // The server advises a flag that the builder rejects.
    private static StartFailure withoutPeerFlag(StartFailure failure) {
        Matcher advice = PEER_FLAG_ADVICE.matcher(String.valueOf(failure.getMessage()));
        return advice.find()
                ? new StartFailure(
                        advice.replaceFirst(
                                "; stop what uses the port, or, only with directory(), close the cluster and run etcdctl readdress"),
                        failure)
                : failure;
    }
}
