package io.muster.keyspace.server.simulation;

import io.muster.consensus.LogProbe;
import io.muster.storage.LogPosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All that follows from one bootstrap, restore or forced start. Raft's guarantees hold within a history. The
/// simulation tells histories apart by what the members write, not by the IDs that they claim.
final class SimulatedHistory {
    private final World world;
    private final int number;
    private final Origin origin;
    private final CommittedLog log;
    private final Map<Long, Long> leaders = new HashMap<>();
    private final Map<List<Long>, Long> votes = new HashMap<>();

    // By member: the last committed entry when it lost its disk.
    private final Map<Long, Long> missing = new HashMap<>();
    private final Map<Long, LogPosition> mostCurrent = new HashMap<>();
    private final Set<Long> committedMembers = new HashSet<>();
    private Set<Long> voters;
    private Set<Long> committedVoters;
    private Set<Long> previousVoters = Set.of();
    private long groupIndex;
    private boolean mayLackQuorum;

    SimulatedHistory(World world, int number, Origin origin, CommittedLog log) {
        this.world = world;
        this.number = number;
        this.origin = origin;
        this.log = log;
        this.voters = new TreeSet<>(initialMembers());
        this.committedVoters = voters;
    }

    /// An independent copy, for another world.
    SimulatedHistory copy(World other) {
        SimulatedHistory copy = new SimulatedHistory(other, number, origin, log.copy(other::found));
        copy.leaders.putAll(leaders);
        copy.votes.putAll(votes);
        copy.missing.putAll(missing);
        copy.mostCurrent.putAll(mostCurrent);
        copy.committedMembers.addAll(committedMembers);
        copy.voters = voters;
        copy.committedVoters = committedVoters;
        copy.previousVoters = previousVoters;
        copy.groupIndex = groupIndex;
        copy.mayLackQuorum = mayLackQuorum;
        return copy;
    }

    Origin origin() {
        return origin;
    }

    List<Long> initialMembers() {
        return origin.discovered().isEmpty() ? world.founders() : origin.discovered();
    }

    /// Whether it has committed a write.
    boolean hasServed() {
        return log.firstBatch() <= log.last();
    }

    CommittedLog log() {
        return log;
    }

    /// The voters when the last entry was committed.
    Set<Long> voters() {
        return voters;
    }

    /// The entry that [#voters] follow from.
    long groupIndex() {
        return groupIndex;
    }

    /// Notes that a member has applied an entry, and checks whether it may be committed.
    void applied(long member, LogProbe probe, long index, long term) {
        int version = log.image().cluster().version();
        if (log.applied(index, term, probe.term())) {
            // A leader may commit several entries and change the voters in one step.
            if (probe.groupIndex() != groupIndex) {
                groupIndex = probe.groupIndex();
                previousVoters = voters;
            }
            Set<Long> before = index < groupIndex ? previousVoters : probe.voters();
            voters = probe.voters();
            committedVoters = probe.votersAt(index).orElse(committedVoters);
            Set<Long> holders = holders(index, term);
            if (!isQuorum(holders, voters) && !isQuorum(holders, before)) {
                throw new Violation("member " + member + " has applied entry " + index + ", which only members "
                        + holders + " have ever held, and the voters are " + voters);
            }
            if (log.image().cluster().version() > version) {
                mustAllSupport(log.image().cluster().version());
            }
        }
    }

    // Histories of one origin can begin with the same entries, up to their first batches.
    private Set<Long> holders(long index, long term) {
        Set<Long> holders = new TreeSet<>(log.holders(index, term));
        for (SimulatedHistory other : world.histories().all()) {
            if (index < log.firstBatch() && other.origin.equals(origin)) {
                holders.addAll(other.log.holders(index, term));
            }
        }
        return holders;
    }

    private static boolean isQuorum(Set<Long> members, Set<Long> voters) {
        return voters.stream().filter(members::contains).count() > voters.size() / 2;
    }

    private void mustAllSupport(int version) {
        for (long id : voters) {
            SimulatedMember voter = world.member(id);
            if (voter != null && !voter.hasSupported(version) && !isRemoved(id) && hasPublished(id)) {
                throw new Violation(
                        "cluster version " + version + " was committed, which member " + id + " has never supported");
            }
        }
    }

    // A v3 request raises the version without the others.
    private boolean hasPublished(long id) {
        var member = log.image().members().present().get(id);
        return member != null && !member.clientUrls().isEmpty();
    }

    boolean isRemoved(long member) {
        return log.image().members().removed().contains(member);
    }

    /// Whether a member is removed, and a committed change of the group has taken its vote.
    boolean hasDropped(long member) {
        return isRemoved(member) && !committedVoters.contains(member);
    }

    /// Notes that a member leads, and checks whether it may.
    void leads(long id, long term, LogProbe probe) {
        Long other = leaders.putIfAbsent(term, id);
        if (other != null && other != id) {
            throw new Violation("members " + other + " and " + id + " both lead term " + term);
        }
        world.tell("member " + id + " leads term " + term + " of " + this + " with a log up to entry "
                + probe.lastIndex());
        log.mustHaveAll(term, probe.lastIndex(), index -> index <= probe.snapshotIndex() ? 0 : probe.termOf(index));
    }

    /// Notes a vote, and returns the member's earlier vote in that term, on any of its disks.
    @Nullable
    Long voted(long member, long term, long candidate) {
        return votes.putIfAbsent(List.of(member, term), candidate);
    }

    void forgetVotesOf(List<Long> members) {
        votes.keySet().removeIf(vote -> members.contains(vote.getFirst()));
    }

    /// Notes that a member's log ends here.
    void reaches(long member, LogPosition end) {
        mostCurrent.merge(member, end, (before, now) -> before.reaches(now) ? before : now);
    }

    /// Whether a member's log has ever been at least as current as one that ends there.
    boolean hasReached(long member, LogPosition position) {
        return mostCurrent.getOrDefault(member, LogPosition.NONE).reaches(position);
    }

    void losesDiskOf(long member) {
        missing.put(member, log.last());
    }

    /// The entry that a member must have again before it counts, because it lost its disk.
    long missing(long member) {
        return missing.getOrDefault(member, 0L);
    }

    /// Notes that a member has state of this history, and so can never join another.
    void binds(long member) {
        committedMembers.add(member);
    }

    /// Whether a quorum has had state of it. Until then, its members may still join another of the same origin.
    boolean isEstablished() {
        return isQuorum(committedMembers, voters);
    }

    /// Notes that the operator may have taken its quorum. That excuses nothing but a lack of progress.
    void mayLoseQuorum() {
        mayLackQuorum = true;
    }

    boolean keepsQuorum() {
        return !mayLackQuorum;
    }

    @Override
    public String toString() {
        return "history " + number + (world.site() == 0 ? "" : " at site " + world.site());
    }
}
