package io.muster.fleetd.machine;

import io.muster.common.net.Deadline;
import io.muster.common.os.ServiceCondition;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.KeyspaceUnavailable;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import io.muster.fleet.store.Registry;
import io.muster.fleetd.api.FleetApi;
import io.muster.fleetd.store.Inquiries;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.fleetd.store.KnownUnits;
import io.muster.fleetd.store.Leadership;
import io.muster.fleetd.store.UnusedFiles;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One machine of the cluster: its presence, its agent, and its engine.
public final class FleetNode {
    private static final Logger LOG = LoggerFactory.getLogger(FleetNode.class);
    private static final Duration RETRY = Duration.ofSeconds(5);
    private static final Duration SETTLED = Duration.ofSeconds(30);
    private static final Duration REPORT = Duration.ofSeconds(1);

    private final String id;
    private final KeyspaceClient client;
    private final Registry registry;
    private final KnownUnits known;
    private final Machines machines;
    private final IdClaim claim;
    private final Presence presence;
    private final Engine engine;
    private final Agent agent;
    private final LocalUnits local;
    private final Reporter reporter;
    private final Respondent respondent;
    private final EngineCounts counts = new EngineCounts();
    private final List<Loop> loops = new ArrayList<>();
    // these keep running while the machine leaves
    private final List<Loop> lifelines = new ArrayList<>();
    private final Departure departure;
    private final Outage outage = new Outage();
    private final Loop agentLoop;
    private final BooleanSupplier fence;
    private final boolean disableWatches;
    private final AtomicBoolean changed = new AtomicBoolean(true);
    private Deadline nextReconcile = Deadline.in(Duration.ZERO);
    private boolean away = true;

    /// How the node takes part.
    ///
    /// @param ttl the life of everything that the machine publishes
    /// @param engineInterval the pause between two rounds of the engine
    /// @param unitsDirectory the directory of the unit files; it must belong to fleet alone
    /// @param disableEngine whether the machine never places units
    /// @param disableWatches whether it only looks for changes from time to time
    /// @param fence whether the units stop when the keyspace is away for so long that other machines get
    /// them
    /// @param disableRemoteJournal whether status and journals are kept out of the keyspace
    /// @param removalFile exists while this machine's member is removed from its cluster, which implies `fence`
    public record Settings(
            Key root,
            Machine machine,
            Duration ttl,
            Duration engineInterval,
            Path unitsDirectory,
            boolean disableEngine,
            boolean disableWatches,
            boolean fence,
            boolean disableRemoteJournal,
            Path removalFile) {}

    public FleetNode(Settings settings, KeyspaceClient client, Systemd systemd) {
        this.id = settings.machine.id();
        this.registry = new Registry(client, settings.root);
        this.client = client;
        this.known = new KnownUnits(client, settings.root, registry.files(), !settings.disableWatches);
        this.machines = new Machines(client, settings.root);
        Instance instance = Instance.in(settings.unitsDirectory);
        this.claim = new IdClaim(
                machines,
                new Registration(settings.machine, settings.disableEngine, instance.id()),
                instance.followsDaemon(),
                settings.ttl);
        this.presence = new Presence(machines, claim, settings.ttl, settings.unitsDirectory.resolve(Presence.STAMP));
        this.local = new LocalUnits(settings.unitsDirectory, systemd);
        this.reporter = new Reporter(id, registry, local, systemd, settings.ttl);
        var handover = new Handover(id, registry, machines, local, reporter, presence);
        var rollouts = new Rollouts(id, registry, known, local, presence);
        this.agent = new Agent(id, known, machines, local, systemd, reporter, handover, rollouts);
        this.departure = new Departure(local, systemd, reporter);
        this.respondent = new Respondent(
                id,
                new Inquiries(client, settings.root, id),
                settings.unitsDirectory,
                systemd,
                settings.disableRemoteJournal);
        this.fence = () -> presence.isFading() && (settings.fence || Files.exists(settings.removalFile));
        this.disableWatches = settings.disableWatches;
        Leadership leadership = new Leadership(client, settings.root, id);
        this.engine = new Engine(
                registry,
                known,
                machines,
                leadership,
                new UnusedFiles(client, settings.root),
                settings.engineInterval,
                settings.ttl,
                counts);
        lifelines.add(new Loop("presence", presence.pause(), this::renew));
        this.agentLoop = new Loop("agent", REPORT, this::runAgent);
        loops.add(agentLoop);
        lifelines.add(new Loop("reporter", REPORT, whileRegistered(() -> {
            reporter.renew();
            return REPORT;
        })));
        lifelines.add(
                new Loop("fence", Fence.INTERVAL, new Fence(fence, presence, local, systemd, this::wakeAgent)::round));
        Loop engineLoop = new Loop("engine", settings.engineInterval, whileRegistered(engine::round));
        if (!settings.disableEngine) {
            loops.add(engineLoop);
        }
        if (!settings.disableWatches) {
            loops.add(new Loop("watch", REPORT, () -> watch(engineLoop)));
            loops.add(new Loop("metadata watch", REPORT, () -> {
                client.follow(machines.directory(id), this::wakeAgent);
                return Duration.ZERO;
            }));
            loops.add(new Loop("respondent", REPORT, whileRegistered(respondent::receive)));
        }
    }

    public void start() {
        lifelines.forEach(loop -> loop.start(outage));
        loops.forEach(loop -> loop.start(outage));
    }

    /// The API of the whole cluster, as this machine sees it.
    public FleetApi api(int pageSize) {
        return new FleetApi(registry, known::all, machines, respondent::ask, counts::text, this::isConnected, pageSize);
    }

    /// Whether the keyspace answers.
    public boolean isConnected() {
        return presence.isConnected();
    }

    /// Whether this machine takes part in the cluster, and why not.
    public ServiceCondition condition() {
        return isConnected() || claim.isDuplicate()
                ? claim.condition()
                : new ServiceCondition(
                        ServiceCondition.Level.WAITING, "fleetd cannot use the keyspace; see journalctl -u fleet");
    }

    // Leases, reports and answers are keyed by the machine ID, so only the daemon that holds it may write them.
    private Loop.Round whileRegistered(Loop.Round round) {
        return () -> claim.isHeld() ? round.run() : REPORT;
    }

    private Duration watch(Loop engineLoop) {
        KnownUnits.Concern concern = known.follow(id);
        if (concern == KnownUnits.Concern.THIS_MACHINE) {
            wakeAgent();
        }
        if (concern != KnownUnits.Concern.NOBODY && engine.isLeading()) {
            engineLoop.wake();
        }
        return Duration.ZERO;
    }

    private void wakeAgent() {
        changed.set(true);
        agentLoop.wake();
    }

    private Duration renew() {
        if (!away && presence.isFading()) {
            away = true;
            // they may hang at a dead connection
            client.endWatches();
        }
        Duration pause;
        try {
            pause = presence.renew();
            outage.end();
        } catch (KeyspaceUnavailable e) {
            engine.settle();
            throw e;
        }
        if (!claim.isHeld()) {
            away = true;
        } else if (away) {
            // others may have this machine's units by now
            away = false;
            changed.set(true);
            loops.forEach(Loop::wake);
        }
        return pause;
    }

    private Duration runAgent() throws IOException {
        if (claim.isDuplicate()) {
            agent.abandonUnits();
        }
        if (!claim.isHeld() || fence.getAsBoolean()) {
            return REPORT;
        }
        if (changed.getAndSet(false) || nextReconcile.hasPassed() || known.hasNewGlobal()) {
            nextReconcile = Deadline.in(RETRY);
            nextReconcile = Deadline.in(
                    switch (agent.reconcile()) {
                        case WAITING -> Duration.ZERO;
                        case BLOCKED -> RETRY;
                        case SETTLED -> disableWatches ? RETRY : SETTLED;
                    });
        }
        agent.report();
        return REPORT;
    }

    /// Ends all loops and leaves everything as it is, as a machine does that loses its power.
    public void halt() {
        loops.reversed().forEach(Loop::close);
        lifelines.reversed().forEach(Loop::close);
    }

    /// Leaves the cluster. The machine stays announced until its last unit is down, so that none runs twice.
    public void leave() {
        loops.reversed().forEach(Loop::close);
        try {
            local.read();
            Set<String> units = local.files().keySet();
            departure.run(claim.isHeld() ? Optional.of(this::handOver) : Optional.empty());
            halt();
            signOff(units);
        } catch (IOException e) {
            halt();
            LOG.warn("the cluster will notice later that this machine has left: {}", e.getMessage());
        }
    }

    private void handOver(Set<String> units) {
        presence.beginLeaving();
        if (engine.isLeading()) {
            engine.resign();
        }
        units.forEach(this::giveUp);
    }

    /// Ends all loops and tells the cluster that this machine has left. Its units run on here, as it may have
    /// them in another cluster too.
    public void moveOut() {
        halt();
        signOff(local.files().keySet());
    }

    private void signOff(Set<String> units) {
        try {
            claim.release();
            if (!claim.isHeld()) {
                return;
            }
            engine.resign();
            // Only now, or the engine would place them here again. One after the other, these requests
            // would take longer than the units need to stop.
            try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
                units.forEach(unit -> each.execute(() -> giveUp(unit)));
            }
        } catch (KeyspaceUnavailable e) {
            LOG.warn("the cluster will notice later that this machine has left: {}", e.getMessage());
        }
    }

    private void giveUp(String unit) {
        try {
            registry.unplace(unit, id);
            reporter.end(unit);
        } catch (KeyspaceUnavailable e) {
            LOG.warn("the cluster will notice later that {} has ended: {}", unit, e.getMessage());
        }
    }
}
