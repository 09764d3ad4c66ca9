package io.muster.keyspace.server.simulation;

import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.heartbeat.SignedHeartbeat;
import io.muster.host.loop.EventLoop;
import io.muster.host.loop.SimulatedProcess;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.keyspace.server.start.step.AgreementReply;
import io.muster.keyspace.server.start.step.StartStep;
import io.muster.keyspace.server.succession.HeartbeatReading;
import io.muster.keyspace.server.succession.HeartbeatTiming;
import io.muster.member.Member;
import io.muster.member.backup.BackupTarget;
import io.muster.member.backup.TargetState;
import io.muster.member.cluster.PeerProbe;
import io.muster.member.token.TokenKey;
import io.muster.storage.History;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What must hold among [Machines] that restore their cluster by themselves.
final class Successions {
    // The time of a few requests.
    private static final Duration SLACK = Duration.ofSeconds(2);

    private final World world;
    private final Machines machines;
    private final Duration period;
    private final Map<SimulatedMachine, Observer> observers = new HashMap<>();
    // The history IDs that the register has ever listed, and those that the target has.
    private final Set<Long> claimed = new HashSet<>();
    private final Set<Long> recorded = new HashSet<>();
    private final Set<SimulatedHistory> superseded = new HashSet<>();
    private final Set<Long> successors = new HashSet<>();
    // By superseded member: since when it has been able to notice that.
    private final Map<SimulatedMember, Long> warned = new HashMap<>();
    private final Map<SimulatedMember, Long> pausedSince = new HashMap<>();
    private final Set<SimulatedProcess> asked = new HashSet<>();
    private Optional<ClusterHeartbeat> heartbeat = Optional.empty();
    private String text = "";
    private long renewedNanos;
    private boolean split;
    private boolean outdated;

    Successions(World world, Machines machines, Duration period) {
        this.world = world;
        this.machines = machines;
        this.period = period;
    }

    /// What one process has been shown.
    final class Observer {
        private final SimulatedMachine machine;
        // Those that would have responded at any time in the present round.
        private final Set<MachineProcess> listening = new HashSet<>();
        private final Quiet register = new Quiet();
        private final Quiet target = new Quiet();
        private Set<Long> inRegister = Set.of();
        private Set<Long> inTarget = Set.of();
        private long waiting;
        private long respondedNanos = Long.MIN_VALUE / 2;

        Observer(SimulatedMachine machine) {
            this.machine = machine;
        }

        void saw(HeartbeatReading reading) {
            register.saw(
                    reading instanceof HeartbeatReading.Present present
                            ? Optional.of(present.heartbeat().nonce())
                            : Optional.empty());
        }

        void saw(TargetState state) {
            target.saw(state instanceof TargetState.Read read ? Optional.of(read.heartbeat()) : Optional.empty());
        }

        void claims(ClusterHeartbeat stale, boolean staged) {
            prune();
            String claims = machine + " claims the succession";
            if (!register.hasLasted() || !target.hasLasted()) {
                world.found(claims + " without having seen both heartbeats stale for " + period);
            } else if (world.timeline().nanos() - respondedNanos < period.toNanos()) {
                world.found(claims + " less than " + period + " after an old member has accepted its connection");
            } else if (!staged) {
                world.found(claims + " before it has restored the backup");
            } else if (2 * (waiting + 1) <= machines.size()) {
                world.found(claims + " while only " + waiting + " other machines wait");
            }
            for (SimulatedMachine other : machines.all()) {
                if (other.process().filter(listening::contains).isPresent()
                        && stale.peerUrls().contains(other.peerUrl())) {
                    world.found(claims + ", although the member on " + other + " accepts connections");
                }
            }
        }

        private void prune() {
            listening.retainAll(listeningTo(machine));
        }
    }

    /// For how long the readings of one place have been equal.
    private final class Quiet {
        private Optional<?> value = Optional.empty();
        private long sinceNanos;
        private long lastNanos;
        private boolean failed;

        void saw(Optional<?> next) {
            lastNanos = world.timeline().nanos();
            sinceNanos = next.isPresent() && next.equals(value) ? sinceNanos : lastNanos;
            value = next;
            failed = next.isEmpty();
        }

        boolean hasLasted() {
            return lastNanos - sinceNanos >= period.toNanos();
        }
    }

    Observer observer(SimulatedMachine machine) {
        var observer = new Observer(machine);
        observers.put(machine, observer);
        return observer;
    }

    void beginsRound(SimulatedMachine machine) {
        readRegister();
        Observer observer = observerOf(machine);
        observer.listening.clear();
        observer.listening.addAll(listeningTo(machine));
        observer.inRegister =
                Set.copyOf(heartbeat.map(ClusterHeartbeat::superseded).orElse(List.of()));
        observer.inTarget = Set.copyOf(recorded);
    }

    void asked(SimulatedMachine machine, Collection<AgreementReply> replies) {
        if (replies.stream()
                .anyMatch(reply -> reply instanceof AgreementReply.NotWaiting(PeerProbe probe) && probe.mayRun())) {
            observerOf(machine).respondedNanos = world.timeline().nanos();
        }
        observerOf(machine).waiting = replies.stream()
                .filter(AgreementReply.Waiting.class::isInstance)
                .count();
    }

    void recorded(long history) {
        recorded.add(history);
    }

    /// @param lacking the writes that the target had when the machine last read it, and that its state lacks
    void installs(SimulatedMachine machine, BackupTarget.Successor successor, BitSet lacking) {
        readRegister();
        world.coverage().count(Item.AUTOMATIC_RESTORE);
        successors.add(successor.self().id());
        if (!lacking.isEmpty()) {
            world.found(machine + " installs a state without "
                    + world.backups().orElseThrow().tree().describe(lacking));
        }
        if (world.members().stream()
                .anyMatch(member -> member.hasLog()
                        && member.data().record().isBound()
                        && !isSuperseded(member)
                        && !machines.discovery().hasForgotten())) {
            world.found(machine + " installs a successor, although an earlier history is not superseded");
        }
    }

    /// A machine starts the member in its data directory.
    void resumes(SimulatedMachine machine, SimulatedMember member) {
        Observer observer = observerOf(machine);
        long id = historyId(member);
        boolean inRegister = observer.inRegister.contains(id)
                && !observer.register.failed
                && !machines.discovery().hasForgotten();
        if (inRegister || (observer.inTarget.contains(id) && !observer.target.failed)) {
            world.found(machine + " starts member " + member.id() + ", although its history is superseded");
        }
    }

    /// What a process does once its running member has noticed a succession.
    Runnable stopping(SimulatedMachine machine) {
        return () -> {
            world.coverage().count(Item.SUPERSEDED_STOP);
            machine.files().superseded = true;
            machine.exit(StartStep.Refuse.FINAL, "its history is superseded");
        };
    }

    /// Whether these initial members are the one member of a successor.
    boolean isSuccessor(Collection<Long> initialMembers) {
        return successors.containsAll(initialMembers);
    }

    boolean isSuperseded(SimulatedMember member) {
        readRegister();
        return claimed.contains(historyId(member));
    }

    boolean isSuperseded(SimulatedHistory history) {
        return superseded.contains(history);
    }

    /// Whether the register has a heartbeat that allows a restore.
    boolean isRestorable() {
        return heartbeat.filter(ClusterHeartbeat::restorable).isPresent();
    }

    /// Whether the heartbeat has changed since then, so that no earlier observation can lead to a claim.
    boolean wasRenewedSince(long nanos) {
        return renewedNanos > nanos;
    }

    /// Whether the target may have no state with all writes, or only an outdated one.
    boolean mayLackWrites() {
        return outdated
                || (!claimed.isEmpty()
                        && new BackupChecks(world, world.backups().orElseThrow())
                                .checkDefault()
                                .isEmpty());
    }

    void poll() {
        readRegister();
        observers.values().forEach(Observer::prune);
        for (SimulatedMember member : world.members()) {
            if (claimed.contains(historyId(member)) && member.hasLog()) {
                superseded.add(member.history());
            }
        }
        world.members().forEach(this::askWhenItWakes);
        warned.keySet().removeIf(member -> !canNotice(member));
        long now = world.timeline().nanos();
        for (SimulatedMember member : world.members()) {
            if (canNotice(member)
                    && now - warned.computeIfAbsent(member, _ -> now)
                            > new HeartbeatTiming(period).notice().plus(SLACK).toNanos()) {
                throw new Violation("member " + member.id() + " keeps running, although its history is superseded");
            }
        }
        outdated |= world.leader()
                .filter(leader -> !world.backups().orElseThrow().target().isReachableFrom(leader.machine()))
                .isPresent();
        countSplit();
    }

    // A client's request waits in the socket of a suspended machine.
    private void askWhenItWakes(SimulatedMember member) {
        long now = world.timeline().nanos();
        if (!member.isRunning() || !member.process().isPaused()) {
            pausedSince.remove(member);
            return;
        }
        long since = pausedSince.computeIfAbsent(member, _ -> now);
        if (now - since > period.toNanos() && recorded.contains(historyId(member)) && asked.add(member.process())) {
            Member program = member.member();
            EventLoop socket = member.process().newLoop("client", fault -> world.found(fault.toString()));
            socket.start();
            socket.execute(() -> {
                boolean reaches = world.backups().orElseThrow().target().isReachableFrom(member.machine());
                var _ = program.keyspace().barrier().thenAccept(failure -> {
                    if (failure.isEmpty() && reaches && canNotice(member)) {
                        world.found("member " + member.id()
                                + " serves after its suspension, although its history is superseded");
                    }
                });
            });
        }
    }

    // The accepted risk: an old cluster that reaches neither place serves beside its successor.
    private void countSplit() {
        boolean both = !split
                && world.members().stream().anyMatch(member -> member.isLeader() && !isSuperseded(member.history()))
                && world.members().stream().anyMatch(member -> member.isLeader() && isSuperseded(member.history()));
        if (both) {
            split = true;
            world.tell("a superseded cluster serves beside its successor");
            world.coverage().count(Item.UNNOTICED_SUCCESSION);
        }
    }

    private boolean canNotice(SimulatedMember member) {
        if (!member.isRunning() || member.isStalled(0)) {
            return false;
        }
        long id = historyId(member);
        return (heartbeat.filter(found -> found.supersedes(id)).isPresent()
                        && machines.reachesDiscovery(member.machine()))
                || (recorded.contains(id)
                        && world.backups().orElseThrow().target().isReachableFrom(member.machine()));
    }

    private void readRegister() {
        String now = machines.discovery().textOf(TokenKey.HEARTBEAT);
        if (!now.equals(text)) {
            text = now;
            Optional<ClusterHeartbeat> before = heartbeat;
            heartbeat = SignedHeartbeat.parse(now).map(SignedHeartbeat::heartbeat);
            heartbeat.ifPresent(found -> claimed.addAll(found.superseded()));
            if (!heartbeat.map(ClusterHeartbeat::nonce).equals(before.map(ClusterHeartbeat::nonce))) {
                renewedNanos = world.timeline().nanos();
            }
        }
    }

    // A member that hangs or fails the handshake may be healthy.
    private Set<MachineProcess> listeningTo(SimulatedMachine asker) {
        Set<MachineProcess> all = new HashSet<>();
        for (SimulatedMachine other : machines.all()) {
            other.process()
                    .filter(process -> process.member().isPresent()
                            && (world.network().mayDial(asker.number(), other.number())
                                    || machines.isRefusedByTls(asker.number(), other.number())))
                    .ifPresent(all::add);
        }
        return all;
    }

    private Observer observerOf(SimulatedMachine machine) {
        return Optional.ofNullable(observers.get(machine)).orElseThrow();
    }

    private static long historyId(SimulatedMember member) {
        return member.data().files().history().map(History::id).orElse(0L);
    }
}
