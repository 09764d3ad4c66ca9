package io.muster.keyspace.server.simulation;

import io.muster.common.cluster.Feature;
import io.muster.consensus.LogProbe;
import io.muster.member.MemberProbe;
import io.muster.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// A quorum of intact voters that are all connected to each other. It follows from the injected faults and from what
/// the members have written. What a member claims about itself can add it to a quorum, but never excuses it.
record WorkingQuorum(SimulatedHistory history, List<SimulatedMember> members) {
    // Raft elects no leader unless a round trip is shorter than the election timeout.
    static final long ROUND_TRIP_NANOS_MAX = SimulatedMember.ELECTION_TIMEOUT.toNanos() / 2;
    // Longer than the slowest usual task, so only an injected stall exceeds it.
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// The largest one of the oldest history that has one.
    static Optional<WorkingQuorum> in(World world) {
        return world.histories().all().stream()
                .filter(history -> mustServe(world, history))
                .flatMap(history -> of(world, history).stream())
                .findFirst();
    }

    // After a forced start or the loss of a quorum's data, a history may have to refuse writes. `Recovery` checks that.
    static boolean mustServe(World world, SimulatedHistory history) {
        return history.keepsQuorum()
                && world.histories().parentOf(history).isEmpty()
                && !givesWayToForcedStart(world, history)
                && !mayRefuseForOneHeap(world);
    }

    // The members that a forced start has left behind are fenced even if they have bootstrapped again since.
    private static boolean givesWayToForcedStart(World world, SimulatedHistory history) {
        return world.histories().hasForced() && new Splits(world).isFenced(history);
    }

    // A member of an earlier release would run out of memory if the others continued.
    private static boolean mayRefuseForOneHeap(World world) {
        return world.members().stream()
                .filter(member -> member.isRunning() && member.heap().isLimited())
                .anyMatch(member ->
                        !Feature.MEMORY_QUORUM.isIn(member.member().cluster().version()));
    }

    private static Optional<WorkingQuorum> of(World world, SimulatedHistory history) {
        List<SimulatedMember> intact = world.members().stream()
                .filter(member -> isIntact(member, history) || onlyFollows(member, history))
                // On a narrow link, time depends on the queued bytes and not on round trips. `NarrowLinks` checks that.
                .filter(member -> !world.network().isThrottled(member.machine()))
                .toList();
        List<Set<Long>> groups = groups(world, history);
        List<SimulatedMember> largest = List.of();
        for (int subset = 1; subset < 1 << intact.size(); subset++) {
            List<SimulatedMember> members = select(intact, subset);
            if (members.size() > largest.size()
                    && groups.stream().allMatch(voters -> isQuorum(members, voters))
                    && areConnected(world, members)
                    && hasCandidate(members, history, groups)) {
                largest = members;
            }
        }
        return largest.isEmpty() ? Optional.empty() : Optional.of(new WorkingQuorum(history, largest));
    }

    private static boolean isIntact(SimulatedMember member, SimulatedHistory history) {
        MemberData data = member.data();
        return member.isRunning() && works(member, history) && !data.isSpoiled() && hasLog(member);
    }

    private static boolean hasLog(SimulatedMember member) {
        MemberData data = member.data();
        // Without the first batch, it cannot tell its log from that of a second bootstrap.
        return data.record().hasLog()
                && !data.record().missedFirstBatch()
                // After a start without a log, it may have forgotten votes until the others commit a write for it.
                && (!data.files().isLacking() || member.wasReadmitted());
    }

    // A member whose v3 store is damaged cannot lead for long. It must vote and acknowledge at each stage of its
    // repair, and so must a member that the operator has confirmed as new.
    private static boolean onlyFollows(SimulatedMember member, SimulatedHistory history) {
        MemberData data = member.data();
        boolean counts = member.isRunning()
                && (hasLog(member) || data.files().formerEnd().isPresent());
        return works(member, history) && (data.keepsVoting() || counts);
    }

    // The entries that such a member has acknowledged may otherwise be only on members that are down.
    private static boolean hasCandidate(
            List<SimulatedMember> members, SimulatedHistory history, List<Set<Long>> groups) {
        List<LogPosition> promised = members.stream()
                .filter(member -> !isIntact(member, history))
                .map(member -> member.data().logEnd())
                .toList();
        return promised.isEmpty()
                || members.stream()
                        .filter(member -> isIntact(member, history))
                        .filter(member -> groups.stream().allMatch(voters -> voters.contains(member.id())))
                        .anyMatch(member ->
                                promised.stream().allMatch(member.data().logEnd()::reaches));
    }

    private static boolean works(SimulatedMember member, SimulatedHistory history) {
        MemberData data = member.data();
        return member.isUp()
                && !member.hasMissedKill()
                && member.history() == history
                && !member.isStalled(STALL_NANOS)
                && !member.heap().isLimited()
                // The search through a token takes the pauses of its job. `HealingWait` checks that it ends.
                && member.isAtListedUrl()
                && !data.isLogSpoiled()
                // A removed member may stop at any time, and one below the cluster version must.
                && !history.isRemoved(member.id())
                && member.runsVersion(history.log().image().cluster().version());
    }

    // An uncommitted change of the voters may take effect or not, so the quorum must hold in both cases.
    private static List<Set<Long>> groups(World world, SimulatedHistory history) {
        List<Set<Long>> groups = new ArrayList<>(List.of(history.voters()));
        for (SimulatedMember member : world.members()) {
            if (member.isRunning() && member.history() == history) {
                LogProbe log = MemberProbe.logOf(member.member());
                if (log.groupIndex() > history.groupIndex()) {
                    groups.add(log.voters());
                }
            }
        }
        return groups;
    }

    private static List<SimulatedMember> select(List<SimulatedMember> all, int subset) {
        List<SimulatedMember> selected = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if ((subset >> i & 1) != 0) {
                selected.add(all.get(i));
            }
        }
        return selected;
    }

    private static boolean isQuorum(List<SimulatedMember> members, Set<Long> voters) {
        return members.stream().filter(member -> voters.contains(member.id())).count() > voters.size() / 2;
    }

    private static boolean areConnected(World world, List<SimulatedMember> members) {
        for (SimulatedMember one : members) {
            for (SimulatedMember other : members) {
                if (one.id() < other.id()
                        && !(world.network().canConnect(one.machine(), other.machine())
                                && world.network().roundTripNanos(one.machine(), other.machine(), 0)
                                        <= ROUND_TRIP_NANOS_MAX)) {
                    return false;
                }
                if (one != other && !world.addresses().mayFind(one, other)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// The last committed entry of the most lagging voter that a commit needs.
    long neededPosition() {
        Set<Long> voters = history.voters();
        return members.stream()
                .filter(member -> voters.contains(member.id()))
                .map(member ->
                        member.data().isSpoiled() ? 0 : member.data().record().committed())
                .sorted((one, other) -> Long.compare(other, one))
                .toList()
                .get(voters.size() / 2);
    }

    List<SimulatedMember> running() {
        return members.stream().filter(SimulatedMember::isRunning).toList();
    }

    @Override
    public String toString() {
        return "members " + members.stream().map(SimulatedMember::id).toList();
    }
}
