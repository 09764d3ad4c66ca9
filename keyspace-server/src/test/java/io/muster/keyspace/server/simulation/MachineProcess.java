package io.muster.keyspace.server.simulation;

import io.muster.api.v2.JoinDesk;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.SimulatedProcess;
import io.muster.keyspace.membership.ClusterMode;
import io.muster.keyspace.membership.ClusterRecord;
import io.muster.keyspace.server.bootstrap.ClusterSource;
import io.muster.keyspace.server.ready.VoterReadiness;
import io.muster.keyspace.server.start.Displacement;
import io.muster.keyspace.server.start.SpareStanding;
import io.muster.keyspace.server.start.StartLoop;
import io.muster.keyspace.server.start.step.AgreementReply;
import io.muster.keyspace.server.start.step.StartSettings;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.token.AddressPublisher;
import io.muster.member.Member;
import io.muster.member.cluster.Healing;
import io.muster.member.cluster.Healing.Rehearsal;
import io.muster.member.cluster.InitialCluster;
import io.muster.member.cluster.Membership;
import io.muster.member.cluster.RunningCluster;
import io.muster.member.cluster.TokenCredential;
import io.muster.member.doctor.ServerFacts;
import io.muster.member.token.TokenFailure;
import io.muster.member.token.TokenRehearsal;
import io.muster.member.token.TokenService;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of the program on a [SimulatedMachine]: the start loop, and then a member with its jobs. It does the
/// wiring of `RunningServer` and `ServingMember`, and serves the requests of other machines.
final class MachineProcess {
    // A key pair costs as much as a simulated second. Clusters that must differ get different ones.
    private static final List<TokenCredential> CREDENTIALS = Stream.generate(
                    () -> TokenCredential.generate(new SecureRandom()))
            .limit(4)
            .toList();
    private static final Duration REPAIR_LIMIT = Duration.ofSeconds(2);

    private final World world;
    private final Machines machines;
    private final SimulatedMachine machine;
    private final SimulatedProcess scheduler;
    private final StartSettings settings;
    private final MachineRequests requests;
    private final Optional<MachineBackups> backups;
    private final StartLoop loop;
    private final NavigableSet<String> callers = new TreeSet<>();
    private AgreementReply.@Nullable Waiting announced;
    private @Nullable Serving serving;
    private boolean proxy;
    private boolean joined;
    private int removalStatus = StartStep.Refuse.FINAL;

    private record Serving(Member member, Membership membership, JoinDesk desk) {}

    MachineProcess(World world, Machines machines, SimulatedMachine machine, SimulatedProcess scheduler) {
        this.world = world;
        this.machines = machines;
        this.machine = machine;
        this.scheduler = scheduler;
        this.settings = machine.settings();
        this.requests = new MachineRequests(world, machines, machine, scheduler);
        this.backups = machines.successions().map(all -> new MachineBackups(requests, all));
        EventLoop tasks = scheduler.newLoop("start", this::failed);
        tasks.start();
        this.loop = new StartLoop(
                settings, new SimulatedHost(machines, machine, this, requests), scheduler, tasks::execute);
    }

    SimulatedProcess scheduler() {
        return scheduler;
    }

    Optional<MachineBackups> backups() {
        return backups;
    }

    int removalStatus() {
        return removalStatus;
    }

    void afterDisplacement() {
        loop.afterDisplacement();
    }

    boolean isProxy() {
        return proxy;
    }

    SpareStanding standing() {
        return loop.standing();
    }

    /// Whether `--join auto` has added its member in this run.
    boolean hasJoined() {
        return joined;
    }

    Optional<Member> member() {
        return Optional.ofNullable(serving).map(Serving::member);
    }

    void start() {

        // A member must not start within a task of an event loop.
        var _ = loop.run()
                .whenComplete((outcome, fault) -> scheduler.after(0, () -> {
                    if (fault == null) {
                        carryOut(outcome);
                    } else {
                        failed(fault);
                    }
                }));
    }

    private void failed(Throwable fault) {
        world.found("the start of " + machine + " has failed: " + fault + " at " + fault.getStackTrace()[0]);
    }

    private void carryOut(StartStep.Outcome outcome) {
        switch (outcome) {
            case StartStep.Resume(Membership membership, int status) -> {
                removalStatus = status;
                machines.successions().ifPresent(all -> machine.member().ifPresent(own -> all.resumes(machine, own)));
                serve(membership);
            }
            case StartStep.NewMember member -> {
                proxy = false;
                joined = member instanceof StartStep.Join && settings.join() instanceof StartSettings.Joining.Auto;
                serve(member.membership());
            }
            case StartStep.Proxy(List<String> peerUrls, boolean standsBy) -> {
                machine.report("is a proxy");
                proxy = true;
                machine.files().proxy = true;
                if (standsBy) {
                    start();
                }
            }
            case StartStep.Restored _ -> machine.startAgain();
            case StartStep.Refuse refusal -> machine.exit(refusal.exitCode(), refusal.message());
            case StartStep.Standby _ -> world.found(machine + " stands by as in etcd 0.4");
        }
    }

    private void serve(Membership membership) {
        withdraw();
        boolean succeeds = machine.files().restored;
        machine.launch(scheduler, membership).ifPresent(member -> {
            serving = new Serving(member, membership, new JoinDesk(member, scheduler, admission -> machines.checks()
                    .admits(member, admission)));
            backups.ifPresent(own -> own.watch(member));
            if (machine.member().isPresent()) {
                var _ = Displacement.of(settings, member).thenRun(() -> scheduler.after(0, machine::startDisplaced));
            }
            member.report(() -> facts().with(member));
            VoterReadiness.attachTo(member, joined || succeeds);
            if (settings.source() instanceof ClusterSource.Listed(InitialCluster listed, Optional<String> _)) {
                followList(member, listed);
            } else {
                followToken(member);
            }
        });
    }

    private ServerFacts facts() {
        return new ServerFacts(
                TimeUnit.NANOSECONDS.toMillis(world.timeline().nanos()),
                settings.peerUrls(),
                ClusterRecord.LATEST_VERSION,
                0,
                0,
                List.of(),
                List.of(),
                false,
                List.of(),
                List.of(machine.toString()),
                List.of());
    }

    private void followList(Member member, InitialCluster listed) {
        List<String> urls = listed.members().stream()
                .flatMap(each -> each.peerUrls().stream())
                .toList();
        member.hint("flags", urls);
        if (!settings.existing()) {
            healWith(
                    member,
                    "--initial-cluster",
                    () -> CompletableFuture.completedFuture(new Rehearsal.Directed(listed.clusterId(), urls)));
        }
    }

    private void followToken(Member member) {
        TokenService service = machines.discovery().through(requests::toDiscovery);
        var publisher = new AddressPublisher(
                member,
                new AddressPublisher.Setup(
                        service,
                        SimulatedDiscovery.URL,
                        requests::probe,
                        () -> CREDENTIALS.get(machines.ordinalOf(member.clusterId()) % CREDENTIALS.size())));
        publisher.start();
        healWith(member, "the discovery token", () -> publisher
                .check(REPAIR_LIMIT)
                .thenCompose(_ -> service.read())
                .handle((state, fault) -> fault == null
                        ? TokenRehearsal.of(state)
                        : new Rehearsal.Astray(TokenFailure.of(fault).reason())));
    }

    private void healWith(Member member, String source, Supplier<CompletableFuture<Rehearsal>> rehearsal) {
        boolean token = !(settings.source() instanceof ClusterSource.Listed);
        member.healWith(new Healing(
                source,
                settings.join().replaceAfter(),
                rehearsal,
                Optional.of(rehearsal).filter(_ -> token)));
    }

    /// Returns the peer URLs of the waiting servers that have asked this one.
    List<String> announce(AgreementReply.Waiting state) {
        announced = state;
        return List.copyOf(callers);
    }

    void withdraw() {
        announced = null;
        callers.clear();
    }

    boolean isAnnounced() {
        return announced != null;
    }

    /// The response of its peer port to another waiting server.
    Optional<AgreementReply.Waiting> waiting(Optional<String> caller) {
        caller.filter(_ -> isAnnounced()).ifPresent(callers::add);
        return Optional.ofNullable(announced);
    }

    /// The response of its peer port at `/members`.
    Optional<RunningCluster> describe() {
        return Optional.ofNullable(serving)
                .map(own -> new RunningCluster(
                        own.member().clusterId(),
                        own.member().members(),
                        own.membership().founders(),
                        own.member().cluster().version(),
                        own.member().status().leaderId(),
                        own.member().id(),
                        ClusterMode.UNSET,
                        own.member().history()));
    }

    /// The join routes of its client port. A removed member serves no clients.
    Optional<JoinDesk> desk() {
        return Optional.ofNullable(serving)
                .filter(own -> !own.member().isRemoved())
                .map(Serving::desk);
    }
}
