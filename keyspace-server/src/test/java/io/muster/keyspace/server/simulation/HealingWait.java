package io.muster.keyspace.server.simulation;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.keyspace.store.StoreImage;
import io.muster.member.cluster.InitialCluster;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The check that a cluster reaches its target size without a command. As an autoscaling group would, it boots a new
/// machine only for one that is lost or has stopped for good, so that no spare hides a machine that stays out.
record HealingWait(World world, Machines machines) {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long EXCUSE_NANOS = TimeUnit.SECONDS.toNanos(45);
    private static final long UNDECIDED_NANOS = TimeUnit.SECONDS.toNanos(20);
    // A claim or a renewal may be on its way when the faults end.
    private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(4);

    /// After the last fault. Empty if the faults have left the machines no way to heal.
    Optional<SimulatedHistory> afterFaults() {
        if (machines.discovery().isSeized()) {
            new DoctorTrial(world, machines).expectForeignToken();
            world.tell("the service's administrator deletes the token");
            machines.discovery().empty();
        }
        long begin = world.timeline().nanos();
        // A hook that the faults have held back opens a vacancy as soon as the cluster is whole.
        while (!isWhole() || mayBeClaimed(begin) || machines.hooks().isAsking()) {
            if (world.timeline().nanos() - begin > EXCUSE_NANOS) {
                stopSurvivors();
            }
            Optional<Item> excuse = world.timeline().nanos() - begin > EXCUSE_NANOS ? excuse() : Optional.empty();
            excuse.ifPresent(world.coverage()::count);
            if (excuse.isPresent() || machines.checks().isExcused()) {
                return Optional.empty();
            }
            step(begin, "the cluster has not healed");
        }
        world.coverage().count(Item.HEALED);
        machines.history().ifPresent(machines.checks().readiness()::awaitAll);
        return machines.history();
    }

    /// While the faults stay in place, and without any excuse.
    void asPromised() {
        if (machines.bootSpare(0)) {
            untilWhole("doctor found no problems, but the lost machine is not replaced");
        }
    }

    void untilWhole(String failure) {
        long begin = world.timeline().nanos();
        while (!isWhole() && !machines.checks().isExcused()) {
            step(begin, failure);
        }
    }

    private void step(long begin, String failure) {
        if (world.timeline().nanos() - begin > LIMIT_NANOS) {
            throw new Violation(failure + ": " + state());
        }
        List<SimulatedMachine> all = machines.all();
        // A script's settings lack --join auto, so its machine stays out once it is empty or replaced.
        all.stream()
                .filter(machine -> !machine.isLost() && machine.settings().existing())
                .filter(machine -> machine.state().contains("has already been started, and its data is not in")
                        || machine.state().contains("couldn't find local name"))
                .forEach(SimulatedMachine::destroy);
        // Such a machine names the command that sets its data aside. Its operator replaces it instead.
        for (SimulatedMachine machine : all) {
            if (world.timeline().nanos() - begin > UNDECIDED_NANOS
                    && machine.state().contains("may have writes that the running cluster lacks")
                    && all.stream().anyMatch(other -> other != machine && other.hasMoved())) {
                world.coverage().count(Item.UNDECIDED_RETURN);
                machine.destroy();
            }
        }
        if (all.stream()
                        .filter(machine -> !machine.isLost() && !machine.hasGivenUp())
                        .count()
                < machines.size()) {
            all.stream().filter(SimulatedMachine::hasGivenUp).forEach(SimulatedMachine::destroy);
            var _ = machines.bootSpare(0);
        }
        world.runUntil(world.timeline().nanos() + STEP_NANOS);
    }

    private boolean isWhole() {
        return machines.history().filter(this::isWhole).isPresent();
    }

    private boolean isWhole(SimulatedHistory history) {
        StoreImage image = history.log().image();
        Set<Long> listed = new HashSet<>(image.members().present().keySet());
        // A lost newcomer has no vote. Only the next join removes it, and none is needed if its predecessor is back.
        long newcomer = image.cluster().plan().newcomer();
        if (machines.holding(newcomer).isEmpty()) {
            listed.remove(newcomer);
        }
        return history.voters().size() >= machines.size()
                && history.voters().equals(listed)
                && listed.stream().allMatch(id -> machines.holding(id)
                        .flatMap(SimulatedMachine::member)
                        .filter(member -> member.isRunning()
                                && member.isAtListedUrl()
                                && member.data().holds(history))
                        .isPresent());
    }

    private boolean mayBeClaimed(long sinceNanos) {
        return machines.successions()
                .filter(all -> !all.wasRenewedSince(sinceNanos + RENEWAL_NANOS))
                .isPresent();
    }

    // A member that responds holds the restore back. The manual tells the operator to recover from it, or to stop it.
    private void stopSurvivors() {
        List<SimulatedMachine> survivors = machines.all().stream()
                .filter(machine -> !machine.isLost()
                        && !machine.hasGivenUp()
                        && machine.member().isPresent())
                .toList();
        boolean quorum = machines.history()
                .filter(history -> 2L
                                * history.voters().stream()
                                        .filter(id -> machines.holding(id).isPresent())
                                        .count()
                        > history.voters().size())
                .isPresent();
        boolean restoring = survivors.stream()
                .anyMatch(machine -> machine.files().restored
                        || machine.member().filter(SimulatedMember::isLeader).isPresent());
        if (machines.successions().isPresent() && !survivors.isEmpty() && !quorum && !restoring) {
            world.tell("the operator stops the members that have no quorum");
            world.coverage().count(Item.SURVIVOR_STOPPED);
            survivors.forEach(SimulatedMachine::destroy);
        }
    }

    // A cluster that was only cut off has gone on without its backup, or has uploaded writes that its successor lacks.
    private Optional<Item> excuseRestore(Successions successions) {
        return machines.all().stream().anyMatch(machine -> machine.state().contains("not restored automatically"))
                        && (!successions.isRestorable() || successions.mayLackWrites())
                ? Optional.of(Item.MANUAL_RESTORE)
                : Optional.empty();
    }

    private Optional<Item> excuse() {
        if (machines.successions().isPresent()) {
            return excuseRestore(machines.successions().get());
        }
        Optional<SimulatedHistory> history = machines.history().filter(SimulatedHistory::hasServed);
        boolean tokenFailed = machines.hasToken() && machines.discovery().hasForgotten();
        // Another machine has the listed address of a lost one, so no new machine fits the list.
        if (!machines.hasToken()
                && machines.all().stream().filter(machine -> !machine.isLost()).count() < machines.size()) {
            return Optional.of(Item.NO_KNOWN_ADDRESS);
        }
        // Only a cluster can recreate a token.
        if (history.isEmpty() && tokenFailed) {
            return Optional.of(Item.TOKEN_LOST_EARLY);
        }
        if (history.filter(this::leadsElsewhere).isPresent()) {
            return Optional.of(Item.NO_KNOWN_ADDRESS);
        }
        // Members announce new addresses only at a token that has their publication, and a leader restores that.
        boolean tokenHelps = machines.hasToken()
                && (world.leader().isPresent()
                        || history.filter(served -> isPublished()).isPresent());
        return tokenHelps || hasFixedPoint() ? Optional.empty() : Optional.of(Item.NO_KNOWN_ADDRESS);
    }

    // New machines have filled a restored token before the cluster could. They may run, so it is only reported.
    private boolean leadsElsewhere(SimulatedHistory history) {
        List<MemberInfo> registered = registered();
        return machines.discovery().wasReopened()
                && !isPublished()
                && registered.stream()
                        .anyMatch(entry -> !history.initialMembers().contains(entry.id()))
                && machines.all().stream()
                        .filter(machine -> !machine.isLost())
                        .filter(machine -> machine.member().stream().anyMatch(own -> own.history() == history))
                        .noneMatch(machine -> registered.stream()
                                .anyMatch(entry -> entry.peerUrls().contains(machine.peerUrl())));
    }

    private List<MemberInfo> registered() {
        return machines.discovery()
                .state()
                .initial()
                .map(InitialCluster::members)
                .orElse(List.of());
    }

    private boolean isPublished() {
        return machines.discovery().state().published().isPresent();
    }

    // Whether an initial member is still where every machine looks for it. One that a script has stopped
    // cannot respond, and the script waits for a leader.
    private boolean hasFixedPoint() {
        List<MemberInfo> registered = registered();
        return machines.all().stream().filter(machine -> !machine.isLost()).anyMatch(machine -> machine.member()
                .map(member -> !machine.hasMoved()
                        && !machine.isScripted()
                        && member.history().initialMembers().contains(member.id())
                        && !member.history().isRemoved(member.id()))
                .orElseGet(() -> registered.stream()
                        .anyMatch(entry -> entry.peerUrls().contains(machine.peerUrl())
                                && machine.files().registrations.contains(entry.hexId()))));
    }

    private String state() {
        return machines.history()
                        .map(history -> "voters " + history.voters() + ", "
                                + history.log().image().cluster().plan())
                        .orElse("no leader has been elected")
                + machines.all().stream()
                        .map(machine -> "; " + machine + " " + machine.state())
                        .reduce("", String::concat);
    }
}
