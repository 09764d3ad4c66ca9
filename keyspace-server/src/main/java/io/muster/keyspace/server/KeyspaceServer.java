package io.muster.keyspace.server;

import io.muster.common.os.MemberRefusal;
import io.muster.common.os.Reason;
import io.muster.common.os.ServiceCondition;
import io.muster.common.tls.TlsFiles;
import io.muster.consensus.RaftStatus;
import io.muster.host.process.LeveledLogs;
import io.muster.host.process.LogOutputs;
import io.muster.host.process.ProcessName;
import io.muster.host.process.StartFailure;
import io.muster.host.process.StopSignal;
import io.muster.host.process.SystemdNotice;
import io.muster.http.crypto.NativeProvider;
import io.muster.http.server.ClientSockets;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.bootstrap.StartProgress;
import io.muster.keyspace.server.config.Etcd2Signs;
import io.muster.keyspace.server.config.Invocation;
import io.muster.keyspace.server.config.ServerConfig;
import io.muster.keyspace.server.start.Displacement;
import io.muster.keyspace.server.start.ResumedMember;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.Member;
import io.muster.member.MemberView;
import io.muster.member.cluster.Membership;
import io.muster.member.repair.RepairNeed;
import io.muster.storage.RemovalMark;
import io.muster.storage.StoppedDir;
import io.muster.storage.SupersededMark;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.PrintStream;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The program `etcd`: one member with its ports. It stops the member for a repair, and starts it again.
public final class KeyspaceServer implements RunningServer {
    private final ServerConfig config;
    private final MemberLaunch launch;
    private final int removalStatus;
    private final CountDownLatch closed = new CountDownLatch(1);

    // During a repair, the run that has ended.
    private volatile ServingMember current;
    private volatile int exitStatus;
    private volatile boolean startsAgain;

    // Guarded by this.
    private boolean serving;
    private boolean closing;
    private @Nullable Thread repairing;

    private KeyspaceServer(MemberLaunch launch, ServingMember first, int removalStatus) {
        this.config = launch.config();
        this.launch = launch;
        this.removalStatus = removalStatus;
        this.current = first;
    }

    /// Runs a server until SIGTERM or SIGINT, with the flags and variables of etcd 2.3.
    public static void main(String[] args) {
        // The JDK would dial a peer's old address for 30 s after its name has got a new one.
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        TlsFiles.acceptAnyServerName();
        ProcessName.take();
        LeveledLogs.install();
        StopSignal.runAndExit(() -> run(List.of(args)));
    }

    /// Starts a member whose identity is known.
    ///
    /// @param sockets closed together with the member
    static KeyspaceServer start(MemberLaunch launch, ClientSockets sockets) throws StartFailure, InterruptedException {
        return start(launch, sockets, OwnRemoval.EXIT_STATUS);
    }

    /// The same, with the exit status after the member's removal.
    static KeyspaceServer start(MemberLaunch launch, ClientSockets sockets, int removalStatus)
            throws StartFailure, InterruptedException {
        Membership membership = launch.membership();
        log().info(
                        "starting member {} in cluster {}",
                        membership.self().hexId(),
                        Long.toHexString(membership.clusterId()));
        ServingMember first = launch.start(sockets);
        KeyspaceServer server = new KeyspaceServer(launch, first, removalStatus);
        server.serve(first);
        return server;
    }

    @Override
    public List<String> clientUrls() {
        return config.clientUrls();
    }

    /// This member, with its published name and addresses.
    public MemberInfo self() {
        return launch.membership().self();
    }

    public long clusterId() {
        return launch.membership().clusterId();
    }

    /// The member's present view of its group.
    public RaftStatus status() {
        return current.member().status();
    }

    /// The running member.
    public MemberView view() {
        return current.member();
    }

    ServingMember current() {
        return current;
    }

    /// The run that serves, after any repair. Empty if the server closes, or the repair exceeds the limit.
    synchronized Optional<ServingMember> awaitServing(Duration limit) throws InterruptedException {
        long end = System.nanoTime() + limit.toNanos();
        for (long left = limit.toNanos(); !serving && !closing && left > 0; left = end - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return serving && !closing ? Optional.of(current) : Optional.empty();
    }

    /// Whether it has stopped, which a removed member does by itself.
    public boolean isStopped() {
        return closed.getCount() == 0;
    }

    @Override
    public void awaitStop() throws InterruptedException {
        closed.await();
    }

    /// The same, for at most this time.
    void awaitStopFor(Duration limit) throws InterruptedException {
        boolean _ = closed.await(limit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public synchronized ServiceCondition condition() {
        return serving
                ? new MemberCondition(config, current.member()).get()
                : new ServiceCondition(
                        ServiceCondition.Level.WAITING, "the member is stopping, or waits for its repair");
    }

    @Override
    public synchronized List<Problem> warnings() {
        return serving ? current.member().conditions().current() : List.of();
    }

    @Override
    public int exitStatus() {
        return exitStatus;
    }

    @Override
    public boolean startsAgain() {
        return startsAgain;
    }

    /// Stops taking requests, hands over leadership and closes the data. May be called repeatedly.
    @Override
    public void close() {
        endRepair();
        synchronized (this) {
            if (closed.getCount() == 0) {
                return;
            }
            stopServing();
            launch.metrics().close();
            Member member = current.member();
            if (member.gone().isDone() && !(member.status().index() == 0 && discardIfEmpty())) {
                recordRemoval();
            }
            closed.countDown();
        }
    }

    private synchronized void serve(ServingMember started) {
        current = started;
        serving = true;
        notifyAll();
        var _ = started.member()
                .gone()
                .thenRunAsync(() -> recordRemovalOf(started.member()))
                .thenRunAsync(this::stopForGood, afterAMoment());
        var _ = Displacement.of(StartSettings.of(config), started.member())
                .thenRunAsync(this::giveWay, Thread.ofPlatform().name("displaced")::start);
        var _ = started.superseded()
                .thenRunAsync(this::stayOut, Thread.ofPlatform().name("superseded")::start);
        var _ = started.member()
                .needsRepair()
                .thenAccept(need -> Thread.ofPlatform().name("repair").daemon().start(() -> repair(need)));
    }

    // Closing ends the clients' connections first, and then uploads the last changes.
    private void stayOut() {
        exitStatus = StartStep.Refuse.FINAL;
        OwnSupersession.record(config.dataDir());
        log().error(OwnSupersession.explain(config.dataDir()));
        close();
    }

    private void giveWay() {
        log().warn("another process has taken this member's place; stopping the member, and asking the cluster");
        startsAgain = true;
        close();
    }

    // At once, in case the process is killed before it stops. A member without data may be discarded instead.
    private synchronized void recordRemovalOf(Member member) {
        if (serving && member.status().index() > 0) {
            recordRemoval();
        }
    }

    private void recordRemoval() {
        OwnRemoval.record(config.dataDir());
        exitStatus = removalStatus;
    }

    private synchronized void stopServing() {
        if (serving) {
            current.close();
            serving = false;
        }
    }

    private void repair(RepairNeed need) {
        try {
            synchronized (this) {
                if (closing) {
                    return;
                }
                repairing = Thread.currentThread();
                log().warn("stopping the member for its repair");
                stopServing();
            }
            serve(launch.repairAndStart(need, MemberLaunch.UNLIMITED));
        } catch (StartFailure | InterruptedException | RuntimeException e) {
            synchronized (this) {
                if (closing) {
                    return;
                }
            }
            if (e instanceof StartFailure refusal && refusal.exitCode() == OwnRemoval.EXIT_STATUS) {
                exitStatus = removalStatus;
                // Closing waits for this thread.
                var _ = CompletableFuture.runAsync(this::stopForGood);
                return;
            }
            launch.machine()
                    .halt()
                    .halt(e instanceof StartFailure ? String.valueOf(e.getMessage()) : "the repair has failed: " + e);
        }
    }

    private void endRepair() {
        Thread running;
        synchronized (this) {
            closing = true;
            notifyAll();
            running = repairing;
        }
        boolean interrupted = false;
        while (running != null && running.isAlive()) {
            running.interrupt();
            try {
                running.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    // A removed identity would make every later start fail, whatever its flags.
    private boolean discardIfEmpty() {
        try {
            if (StoppedDir.discardIfEmpty(config.dataDir(), config.data().walDir())) {
                log().info("the member never had data, so its identity was deleted; start it again with --join");
                return true;
            }
        } catch (IOException | UnusableDataDir e) {
            log().warn("cannot clear {}: {}", config.dataDir(), Reason.of(e));
        }
        return false;
    }

    // Long enough to send the response to the client that requested the removal.
    private static Executor afterAMoment() {
        return CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
    }

    private void stopForGood() {
        Member member = current.member();
        log().error(OwnRemoval.SENTENCE);
        log().info("the data-dir used by this member must be removed.");
        if (member.members().stream().anyMatch(listed -> listed.id() == member.id())) {
            log().warn("unless this member was removed or replaced on purpose, keep a copy of its data-dir: after"
                    + " etcdctl recover or --force-new-cluster, the cluster may lack writes that this one has");
        }
        startsAgain = StartSettings.of(config).startsAgainAfterRemoval(member.hasHadLeader())
                && RemovalMark.isSet(config.dataDir());
        if (exitStatus == OwnRemoval.EXIT_STATUS && config.pod().isEmpty() && !startsAgain) {
            log().warn("this member will not start again; {}", ResumedMember.remedyOfRemoved(config.dataDir()));
        }
        close();
    }

    // Not stored in a field, because the first logger must be created after `--debug` is read.
    private static Logger log() {
        return LoggerFactory.getLogger(KeyspaceServer.class);
    }

    private static Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.computeIfAbsent(Etcd2Signs.PROGRAM, _ -> System.getProperty("muster.program"));
        return variables;
    }

    private static int run(List<String> args) {
        // The log may be redirected; the reason for a failed start is not.
        PrintStream stderr = System.err;
        try {
            return switch (Invocation.of(args, environment())) {
                case Invocation.Print print -> {
                    System.out.print(print.text());
                    yield 0;
                }
                case Invocation.Check check -> {
                    ConfigCheck result = ConfigCheck.of(check.config());
                    System.out.print(result.report());
                    yield result.passed() ? 0 : StartFailure.REFUSED;
                }
                case Invocation.Serve serve -> serve(serve.config());
            };
        } catch (StartFailure failure) {
            LeveledLogs.logFatal("KeyspaceServer", String.valueOf(failure.getMessage()));
            stderr.println(failure.getMessage());
            if (failure.exitCode() == OwnRemoval.EXIT_STATUS) {
                SystemdNotice.status(MemberRefusal.statusText(String.valueOf(failure.getMessage())));
            }
            return failure.exitCode();
        }
    }

    private static int serve(ServerConfig config) throws StartFailure {
        if (config.logging().debug()) {
            // A logger reads the property when it is created. Libraries keep their level, or they would log data.
            System.setProperty("org.slf4j.simpleLogger.log.io.muster", "debug");
        }
        LogOutputs.install(config.logging().outputs());
        LogFormat.install(config);
        var started = new CompletableFuture<RunningServer>();
        if (config.pod().isPresent()) {
            StopSignal.delayBy(
                    new PodStop(config.dataDir(), started), config.pod().get().stopDelayMax());
        }
        try {
            for (boolean again = false; ; again = true) {
                OptionalInt status = serveOnce(config, again, started);
                if (status.isPresent()) {
                    return status.getAsInt();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            started.cancel(false);
        }
        return 0;
    }

    /// The exit status; empty if the server is to start again.
    private static OptionalInt serveOnce(ServerConfig config, boolean again, CompletableFuture<RunningServer> started)
            throws StartFailure, InterruptedException {
        try (RunningServer server = StartProgress.observe(
                        ConditionReporter::waiting,
                        () -> again ? RunningServer.startAgain(config) : RunningServer.start(config));
                var _ = ConditionReporter.start(server)) {
            started.complete(server);
            SystemdNotice.ready();
            if (TlsPolicy.isSecure(config.addresses().listenOutside())
                    || TlsPolicy.isSecure(config.addresses().listenPeers())) {
                NativeProvider.install();
            }
            try {
                server.awaitStop();
                if (SupersededMark.isSet(config.dataDir())) {
                    SystemdNotice.status(MemberRefusal.statusText(OwnSupersession.explain(config.dataDir())));
                }
                return server.startsAgain() ? OptionalInt.empty() : OptionalInt.of(server.exitStatus());
            } finally {
                if (!server.startsAgain()) {
                    SystemdNotice.stopping();
                }
            }
        }
    }
}
