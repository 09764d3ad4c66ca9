package io.muster.keyspace.server.simulation;

import io.muster.keyspace.quorum.QuorumRule;
import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.keyspace.server.simulation.RebootRequests.Protocol;
import io.muster.member.Member;
import io.muster.member.MemberProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// The moves in which voters ask to stop, each as a [StopTrial]. The schedule stands still meanwhile, so its faults
/// stay in place, while repairs, joins and termination hooks go on.
record StopChecks(World world, Operator operator, Optional<Machines> machines) {
    // Time for several attempts, each with two observations.
    private static final long REBOOT_NANOS = TimeUnit.SECONDS.toNanos(8);

    // A pod that sees no quorum stops after 15 s.
    private static final long POD_NANOS = TimeUnit.SECONDS.toNanos(20);

    void perform(Move move, long lastNetworkFaultNanos) {
        world.runUntil(lastNetworkFaultNanos + PromisedWrite.NOTICE_NANOS);
        // The next step of a script, which removes or restarts a member, would be a fault after the grant.
        if (machines.stream().flatMap(all -> all.all().stream()).anyMatch(SimulatedMachine::isScripted)) {
            world.coverage().count(Item.SKIPPED_FAULT);
            return;
        }
        world.tell(move.text());
        var trial = new StopTrial(world, machines);
        switch (move.kind()) {
            case STOP_RELEASED -> observer(move).ifPresent(observer -> stopReleased(trial, observer, move.number(1)));
            case LEAVE -> observer(move).ifPresent(observer -> leave(trial, observer, move.number(1)));
            case REBOOT -> reboot(trial, move);
            case SIGTERM -> terminate(trial, move);
            default -> throw new IllegalArgumentException(move.kind() + " stops no voter");
        }
    }

    /// All sets of voters that the rule releases, except the empty set.
    static List<Set<Long>> released(Voters seen) {
        List<Long> voters = seen.ids().stream().sorted().toList();
        return IntStream.range(1, 1 << voters.size())
                .<Set<Long>>mapToObj(bits -> new TreeSet<>(select(voters, bits)))
                .filter(set -> QuorumRule.obstacleToStop(seen, set).isEmpty())
                .toList();
    }

    // Three of four numbers choose a set to which no voter can be added.
    private void stopReleased(StopTrial trial, SimulatedMember observer, int number) {
        Optional<Voters> seen = trial.await(trial.observe(observer));
        List<Set<Long>> all = seen.map(StopChecks::released).orElse(List.of());
        List<Set<Long>> sets = all.stream()
                .filter(set -> number % 4 == 0
                        || all.stream().noneMatch(other -> other.size() > set.size() && other.containsAll(set)))
                .toList();
        if (sets.isEmpty()) {
            world.coverage().count(Item.NO_RELEASE);
            return;
        }
        Set<Long> chosen = sets.get(number / 4 % sets.size());
        world.coverage().count(Item.RELEASED_SET);
        if (!seen.orElseThrow().weaknesses().isEmpty()) {
            world.coverage().count(Item.RELEASE_BESIDE_WEAKNESS);
        }
        // A member that is down already stays down.
        world.members().stream()
                .filter(member -> chosen.contains(member.id()) && member.isUp())
                .toList()
                .forEach(trial::stop);
        trial.expectWrite(false, "the rule has released a set of voters");
        trial.restart();
    }

    // The steps of `LeaveApi`.
    private void leave(StopTrial trial, SimulatedMember observer, long id) {
        Member via = observer.member();
        SimulatedMember leaving = world.member(id);
        boolean released = leaving != null
                && trial.await(MemberProbe.keyspaceOf(via).barrier())
                        .filter(Optional::isEmpty)
                        .filter(_ -> observer.isRunning())
                        .flatMap(_ -> trial.await(trial.observe(observer)))
                        .filter(seen -> seen.ids().contains(id))
                        .filter(seen -> QuorumRule.obstacleToRemove(seen, id).isEmpty())
                        .isPresent();
        if (leaving == null || !released || !operator.givesUp(observer, id)) {
            world.coverage().count(Item.NO_RELEASE);
            return;
        }
        SimulatedHistory history = observer.history();
        boolean wasUp = leaving.isUp();
        var _ = trial.await(via.leave(id));
        if (history.isRemoved(id)) {
            world.coverage().count(Item.RELEASED_REMOVAL);
            // A removed member votes until the group has dropped it, which would hide a missing quorum.
            var _ = trial.runUntil(() -> history.hasDropped(id), PromisedWrite.LIMIT_NANOS);
            trial.stop(leaving);
            leaving.switchOff();
            // A member that is down may be removed in any state of the cluster.
            if (wasUp || !trial.hasSeenFullMember()) {
                trial.expectWrite(false, "the rule has released a removal");
            }
        }
    }

    private void reboot(StopTrial trial, Move move) {
        var requests = new RebootRequests(trial, world.members());
        List<String> groups = IntStream.range(0, move.number(1))
                .mapToObj(number -> number == 0 ? "" : "group" + number)
                .toList();
        groups.forEach(group -> requests.resize(group, move.number(2)));
        List<SimulatedMember> asking = chosen(move);
        List<SimulatedMember> granted = new ArrayList<>();
        for (int i = 0; i < asking.size(); i++) {
            boolean fleetLock = (move.number(3) >> i & 1) == 0;
            Protocol protocol = fleetLock ? Protocol.FLEET_LOCK : Protocol.LOCKSMITH;
            requests.ask(asking.get(i), protocol, groups.get(i % groups.size()), member -> {
                world.coverage().count(fleetLock ? Item.FLEET_LOCK_REBOOT : Item.LOCKSMITH_REBOOT);
                granted.add(member);
                trial.stopSoon(member);
            });
        }
        var _ = trial.runUntil(() -> granted.size() == asking.size(), REBOOT_NANOS);
        requests.end();
        if (trial.awaitStops() > 1) {
            world.coverage().count(Item.JOINT_REBOOT);
        }
        if (!granted.isEmpty() && !trial.isSmall()) {
            trial.expectWrite(true, "the reboot lock has granted slots");
        }
        trial.restart();
        requests.releaseAll();
    }

    private void terminate(StopTrial trial, Move move) {
        // Without a quorum, pods stop regardless, because the cluster may need their successors.
        if (!new PromisedWrite(world).succeeds()) {
            world.coverage().count(Item.NO_RELEASE);
            return;
        }
        int replicas = machines.map(Machines::size).orElse(world.founders().size());
        var pods = new PodSignals(trial, replicas, move.number(1) == 1);
        List<SimulatedMember> signalled = chosen(move);
        List<SimulatedMember> released = new ArrayList<>();
        for (SimulatedMember pod : signalled) {
            pods.terminate(pod, member -> {
                world.coverage().count(Item.STOPPED_POD);
                released.add(member);
                trial.stopSoon(member);
            });
        }
        var _ = trial.runUntil(() -> released.size() == signalled.size(), POD_NANOS);
        pods.end();
        if (trial.awaitStops() > 0 && replicas > 2 && !trial.lacksQuorumWithRoom() && !trial.hasSeenNoQuorum()) {
            trial.expectWrite(false, "pods have decided to stop");
        }
        trial.restart();
    }

    private Optional<SimulatedMember> observer(Move move) {
        return Optional.ofNullable(world.onMachine(move.number(0))).filter(StopTrial::responds);
    }

    // The first number has a bit for each machine.
    private List<SimulatedMember> chosen(Move move) {
        return world.members().stream()
                .filter(member -> member.isRunning() && member.machine() < Integer.SIZE)
                .filter(member -> (move.number(0) >> (member.machine() - 1) & 1) != 0)
                .toList();
    }

    private static List<Long> select(List<Long> all, int bits) {
        return IntStream.range(0, all.size())
                .filter(i -> (bits >> i & 1) != 0)
                .mapToObj(all::get)
                .toList();
    }
}
