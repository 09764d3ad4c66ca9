package io.muster.keyspace.server.simulation;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.membership.Admission;
import io.muster.keyspace.membership.ClusterMembers;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.simulation.Coverage.Item;
import io.muster.member.Member;
import io.muster.member.cluster.MemberIds;
import io.muster.member.cluster.Membership;
import io.muster.storage.LogPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// What must hold at all times among [Machines].
final class MachineChecks {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    // A member can still apply what was sent before it fell silent.
    private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);
    // A member may return between the leader's last measurement and the admission.
    private static final long RETURN_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final World world;
    private final Machines machines;
    private final ReopenedToken reopened;
    private final ReadinessChecks readiness;
    private final Map<Long, Long> applied = new HashMap<>();
    // By member: when it has made progress while the network was whole.
    private final Map<Long, NavigableSet<Long>> progress = new HashMap<>();
    private final List<Admission> admissions = new ArrayList<>();
    private final Set<Long> scripted = new HashSet<>();
    private final Set<Set<Long>> lists = new HashSet<>();
    private final Set<Long> removedFirst = new HashSet<>();
    private final Set<Long> removed = new HashSet<>();
    private final Map<Long, List<String>> listedUrls = new HashMap<>();
    private boolean cut;
    private boolean served;
    private boolean excused;

    MachineChecks(World world, Machines machines) {
        this.world = world;
        this.machines = machines;
        this.reopened = new ReopenedToken(world, machines);
        this.readiness = new ReadinessChecks(world, machines);
        world.timeline().after(POLL_NANOS, this::watch);
    }

    ReadinessChecks readiness() {
        return readiness;
    }

    void networkIsCut(boolean isCut) {
        cut = isCut;
    }

    void scriptRemoves(long id) {
        scripted.add(id);
    }

    boolean mayBeRemoved(long id) {
        return mayBeReplaced(id) || machines.hooks().mayRemove(id);
    }

    boolean mayBeReplaced(long id) {
        return scripted.contains(id) || admissions.stream().anyMatch(admission -> admission.replaces() == id);
    }

    /// Whether an accepted risk has struck, after which nothing is promised.
    boolean isExcused() {
        return excused;
    }

    /// A member is about to propose this admission.
    void admits(Member via, Admission admission) {
        long old = admission.replaces();
        long now = world.timeline().nanos();
        Long worked = progress.getOrDefault(old, new TreeSet<>()).floor(now - RETURN_NANOS);
        long absence = worked == null ? Long.MAX_VALUE / 2 : now - worked;
        if (absence + SLACK_NANOS < TimeUnit.MILLISECONDS.toNanos(SimulatedMachine.REPLACE_AFTER_MILLIS)) {
            world.found("member " + old + " is to be replaced, but worked " + absence / 1_000_000 + " ms ago");
        }
        admissions.add(admission);
        // Below that version, a replacement is a removal and an addition. A missing initial member keeps it there.
        if (!Feature.MEMBER_PLAN.isIn(via.cluster().version())) {
            removedFirst.add(old);
        }
    }

    /// The start loop of a machine begins to observe anew.
    void beginsRound(SimulatedMachine machine) {
        reopened.beginsRound(machine);
    }

    /// A machine starts a member that has no data yet.
    void starts(SimulatedMachine machine, Membership membership) {
        reopened.starts(machine, membership);
        Set<Long> list = Set.copyOf(membership.founders());
        if (machines.successions().filter(all -> all.isSuccessor(list)).isPresent() || !lists.add(list)) {
            return;
        }
        membership.members().forEach(member -> listedUrls.putIfAbsent(member.id(), member.peerUrls()));
        if (membership.clusterId() != MemberIds.cluster(list)) {
            world.coverage().count(Item.TAKEOVER);
        }
        // A service that has lost registrations can show two lists. Then at most one of them may serve.
        if (lists.size() > 1 && !machines.discovery().hasForgotten()) {
            world.found(machine + " starts Raft with other initial members than an earlier machine");
        }
    }

    /// A machine sets the data of its member aside.
    void drops(SimulatedMember member) {
        world.coverage().count(Item.SET_ASIDE);
        SimulatedHistory history = member.history();
        if (!history.hasServed() || !member.hasLog()) {
            return;
        }
        LogPosition needed = history.log()
                .positionOf(Math.min(
                        member.data().record().end().index(), history.log().last()));
        List<Long> holders = history.voters().stream()
                .filter(id -> id != member.id() && history.hasReached(id, needed))
                .toList();
        long others = history.voters().stream().filter(id -> id != member.id()).count();
        if (!history.isRemoved(member.id())) {
            world.found("member " + member.id() + " drops its data, although the cluster still counts on it");
        } else if (2L * holders.size() <= others) {
            world.found("member " + member.id() + " drops entry " + needed.index() + ", which only " + holders
                    + " of the voters " + history.voters() + " have");
        }
    }

    /// A machine sets the data of its member aside, to join anew.
    void returns(SimulatedMachine machine, SimulatedMember member) {
        world.coverage().count(Item.RETURN);
        boolean displaced = member.history()
                .log()
                .image()
                .members()
                .member(member.id())
                .filter(listed -> !listed.peerUrls().contains(machine.peerUrl()))
                .isPresent();
        if (displaced) {
            return;
        }
        if (admissions.stream().noneMatch(admission -> admission.replaces() == member.id())) {
            world.found(machine + " joins anew, although its member " + member.id() + " was not replaced");
        }
        drops(member);
    }

    /// A machine ends with the status after which its unit does not restart.
    void givesUp(SimulatedMachine machine, String reason) {
        boolean awaited = machines.history().stream()
                .flatMap(history -> history.log().image().members().present().values().stream())
                .anyMatch(member -> member.name().isEmpty() && member.peerUrls().contains(machine.peerUrl()));
        if (awaited && machine.settings().existing()) {
            world.found(machine + " stays out, although a script has added it again: " + reason);
        }
        if (machine.settings().joinsAutomatically()
                && machine.member().filter(this::hasVotingSuccessor).isPresent()) {
            world.found(machine + " stays out, although its member was only replaced: " + reason);
        }
        machine.member()
                .filter(member -> member.hasLog() && !member.history().isRemoved(member.id()))
                .filter(member -> machines.successions()
                        .filter(all -> all.isSuperseded(member))
                        .isEmpty())
                .ifPresent(member -> world.found(
                        machine + " stays out, although it has the data of member " + member.id() + ": " + reason));
    }

    private boolean hasVotingSuccessor(SimulatedMember member) {
        return !machines.isSuperseded(member.history())
                && machines.successions()
                        .filter(all -> all.isSuperseded(member))
                        .isEmpty()
                && admissions.stream()
                        .anyMatch(admission -> admission.replaces() == member.id()
                                && member.history()
                                        .voters()
                                        .contains(admission.member().id())
                                && !member.history()
                                        .isRemoved(admission.member().id()));
    }

    private void watch() {
        reopened.poll();
        machines.successions().ifPresent(Successions::poll);
        for (SimulatedMember member : world.members()) {
            Long before = applied.put(member.id(), member.applied());
            if (!cut && before != null && before > 0 && member.applied() > before) {
                progress.computeIfAbsent(member.id(), _ -> new TreeSet<>())
                        .add(world.timeline().nanos());
            }
        }
        List<SimulatedHistory> serving = world.histories().all().stream()
                .filter(history -> history.hasServed() && !machines.isSuperseded(history))
                .toList();
        if (serving.size() > 1) {
            excuseSecondCluster(serving);
            return;
        }
        serving.forEach(this::check);
        machines.hooks().check();
        serving.forEach(readiness::poll);
        world.check();
        world.timeline().after(POLL_NANOS, this::watch);
    }

    private void excuseSecondCluster(List<SimulatedHistory> serving) {
        if (!reopened.excuses(serving)) {
            throw new Violation("two clusters serve, with the initial members "
                    + serving.getFirst().initialMembers() + " and "
                    + serving.getLast().initialMembers());
        }
        world.tell("a second cluster has bootstrapped from the backup of the incomplete token");
        world.coverage().count(Item.FORGOTTEN_CLUSTER);
        excused = true;
    }

    private void check(SimulatedHistory history) {
        if (!served) {
            served = true;
            world.coverage().count(Item.BOOTSTRAP);
        }
        // A script adds its member even if a new machine has taken the place meanwhile.
        // A removed leader keeps its vote until it has handed over.
        if (history.voters().stream().filter(id -> !history.isRemoved(id)).count()
                > machines.size() + scripted.size()) {
            throw new Violation("the voters " + history.voters() + " exceed the target size");
        }
        ClusterMembers members = history.log().image().members();
        for (long id : members.removed()) {
            if (removed.add(id)
                    && history.initialMembers().contains(id)
                    && !scripted.contains(id)
                    && !machines.hooks().mayRemove(id)
                    && !removedFirst.contains(id)) {
                requireSuccessor(id);
            }
        }
        members.present().values().forEach(this::noteUrls);
    }

    // Two members cannot have one peer URL, so a successor at the same address displaces its predecessor at once.
    private void requireSuccessor(long id) {
        if (admissions.stream()
                .noneMatch(admission -> (admission.replaces() == id
                                && world.hasLog(admission.member().id()))
                        || admission.member().peerUrls().equals(listedUrls.get(id)))) {
            throw new Violation("member " + id + " was removed before a successor had the log");
        }
        world.coverage().count(Item.REPLACEMENT);
    }

    private void noteUrls(MemberInfo member) {
        List<String> before = listedUrls.put(member.id(), member.peerUrls());
        if (before != null && !before.equals(member.peerUrls())) {
            world.coverage().count(Item.MOVE);
        }
    }
}
