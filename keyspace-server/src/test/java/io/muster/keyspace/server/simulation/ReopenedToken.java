package io.muster.keyspace.server.simulation;

import io.muster.member.cluster.Membership;
import io.muster.member.cluster.RunningCluster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Decides whether a second cluster was unavoidable. A backup of an incomplete token looks like a new token, unless
/// the first cluster responds at one of its registered addresses.
final class ReopenedToken {
    private final World world;
    private final Machines machines;
    // By machine: those that would have responded at any time in the present round of its start loop.
    private final Map<SimulatedMachine, Set<SimulatedMachine>> reachable = new HashMap<>();
    // Initial members that have started when they could not have found another cluster.
    private final Set<Start> blind = new HashSet<>();

    private record Start(Set<Long> initialMembers, long id) {}

    ReopenedToken(World world, Machines machines) {
        this.world = world;
        this.machines = machines;
    }

    void beginsRound(SimulatedMachine machine) {
        reachable.put(
                machine,
                machines.all().stream()
                        .filter(other -> responds(machine, other))
                        .collect(Collectors.toCollection(HashSet::new)));
    }

    void poll() {
        reachable.keySet().removeIf(machine -> machine.member().isPresent());
        reachable.forEach((machine, others) -> others.removeIf(other -> !responds(machine, other)));
    }

    void starts(SimulatedMachine machine, Membership membership) {
        poll();
        if (reachable.getOrDefault(machine, Set.of()).stream()
                .filter(other -> machines.discovery().wasReopenedWith(other.peerUrl()))
                .flatMap(other -> other.process().flatMap(MachineProcess::describe).stream())
                .allMatch(cluster -> cluster.clusterId() == membership.clusterId())) {
            blind.add(new Start(
                    Set.copyOf(membership.founders()), membership.self().id()));
        }
    }

    /// Whether each of these clusters has a quorum of initial members that could not have found the other.
    boolean excuses(List<SimulatedHistory> serving) {
        return machines.discovery().wasReopened() && serving.stream().allMatch(this::wasUnavoidable);
    }

    private boolean wasUnavoidable(SimulatedHistory history) {
        Set<Long> initial = Set.copyOf(history.initialMembers());
        long count = initial.stream()
                .filter(id -> blind.contains(new Start(initial, id)))
                .count();
        return 2 * count > initial.size();
    }

    // A member that knows of no published one may be misconfigured, and must not keep the others from starting.
    private boolean responds(SimulatedMachine asker, SimulatedMachine other) {
        return isAwake(asker)
                && isAwake(other)
                && world.network().mayDial(asker.number(), other.number())
                && !machines.isRefusedByTls(asker.number(), other.number())
                && other.process()
                        .flatMap(MachineProcess::describe)
                        .filter(RunningCluster::hasStarted)
                        .isPresent();
    }

    private static boolean isAwake(SimulatedMachine machine) {
        return machine.process().filter(own -> !own.scheduler().isPaused()).isPresent();
    }
}
