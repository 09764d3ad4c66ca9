package io.muster.keyspace.membership;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The configured members of a cluster, and the removed ones. Immutable.
///
/// @param present by id
/// @param removed the ids of removed members, which are never used again
public record ClusterMembers(PSortedMap<Long, MemberInfo> present, PSortedSet<Long> removed) {
    public static final ClusterMembers NONE = new ClusterMembers(
            TreePMap.<Long, MemberInfo>empty(Long::compareUnsigned), TreePSet.<Long>empty(Long::compareUnsigned));

    /// The Raft engine accepts no more members without a vote. A new voter is one of them until it has caught up.
    public static final int LEARNERS_MAX = 2;

    /// The decision on a change.
    ///
    /// @param members the members after the decision; unchanged if the change is rejected
    public record Ruling(ClusterMembers members, MemberVerdict verdict) {}

    public static ClusterMembers of(List<MemberInfo> present, List<Long> removed) {
        ClusterMembers members = NONE;
        for (MemberInfo member : present) {
            members = members.with(member);
        }
        return new ClusterMembers(members.present, members.removed.plusAll(removed));
    }

    /// Adds the founders that are neither present nor removed. A founder need not have published itself
    /// before the first change is decided.
    public ClusterMembers knowing(List<MemberInfo> founders) {
        ClusterMembers known = this;
        for (MemberInfo founder : founders) {
            if (!present.containsKey(founder.id()) && !removed.contains(founder.id())) {
                known = known.with(new MemberInfo(founder.id(), "", founder.peerUrls(), List.of()));
            }
        }
        return known;
    }

    /// Records the name and the client URLs that a member has published. Known peer URLs stay, because only
    /// [MemberChange.Move] changes them.
    public ClusterMembers published(MemberInfo member) {
        if (removed.contains(member.id())) {
            return this;
        }
        MemberInfo known = present.get(member.id());
        return with(
                known == null
                        ? member
                        : new MemberInfo(
                                member.id(), member.name(), known.peerUrls(), member.clientUrls(), known.learner()));
    }

    /// Decides on a change.
    ///
    /// @param strict whether to reject a change that could cost the cluster its quorum
    public Ruling decide(MemberChange change, boolean strict) {
        return switch (change) {
            case MemberChange.Add add -> add(add.member(), LEARNERS_MAX, strict);
            case MemberChange.AddLearner add ->
                add(add.member().withLearner(true), Math.min(add.limit(), LEARNERS_MAX), false);
            case MemberChange.Promote promote -> promote(promote.id(), strict);
            case MemberChange.Move move -> move(move);
            case MemberChange.Remove remove -> remove(remove.id(), strict);
            case MemberChange.RemoveVoter remove -> removeVoter(remove, strict);
            case MemberChange.KeepOnly keep -> keepOnly(keep.id());
        };
    }

    public Optional<MemberInfo> member(long id) {
        return Optional.ofNullable(present.get(id));
    }

    /// The IDs of the learners, in order.
    public List<Long> learners() {
        return present.values().stream()
                .filter(MemberInfo::learner)
                .map(MemberInfo::id)
                .toList();
    }

    /// The IDs of all but the learners, in order. The Raft group gives a new one its vote later.
    public List<Long> voterIds() {
        return present.values().stream()
                .filter(member -> !member.learner())
                .map(MemberInfo::id)
                .toList();
    }

    /// The same members, of which exactly these are learners.
    public ClusterMembers withLearners(Collection<Long> ids) {
        return of(
                present.values().stream()
                        .map(member -> member.withLearner(ids.contains(member.id())))
                        .toList(),
                List.copyOf(removed));
    }

    private Ruling add(MemberInfo member, int learnerLimit, boolean strict) {
        if (removed.contains(member.id()) || present.containsKey(member.id())) {
            return refused(MemberVerdict.ID_TAKEN);
        }
        if (isTaken(member.peerUrls(), member.id())) {
            return refused(MemberVerdict.PEER_URL_TAKEN);
        }
        if (learners().size() >= learnerLimit) {
            return refused(MemberVerdict.TOO_MANY_LEARNERS);
        }
        long started = started(0);
        int after = voters() + 1;
        // A single member may always get a second one, because data is restored in this way.
        boolean company = started == 1 && after == 2;
        if (strict && !company && started < after / 2 + 1) {
            return refused(MemberVerdict.TOO_FEW_STARTED);
        }
        return new Ruling(with(member), MemberVerdict.DONE);
    }

    private Ruling promote(long id, boolean strict) {
        MemberInfo known = present.get(id);
        if (known == null) {
            return refused(absence(id));
        }
        if (!known.learner()) {
            return refused(MemberVerdict.NOT_A_LEARNER);
        }
        if (known.name().isEmpty()) {
            return refused(MemberVerdict.LEARNER_NOT_READY);
        }
        if (strict && started(0) + 1 < (voters() + 1) / 2 + 1) {
            return refused(MemberVerdict.TOO_FEW_STARTED);
        }
        return new Ruling(with(known.withLearner(false)), MemberVerdict.DONE);
    }

    private Ruling move(MemberChange.Move move) {
        MemberInfo known = present.get(move.id());
        if (known == null) {
            return refused(absence(move.id()));
        }
        if (isTaken(move.peerUrls(), move.id())) {
            return refused(MemberVerdict.PEER_URL_TAKEN);
        }
        return new Ruling(
                with(new MemberInfo(known.id(), known.name(), move.peerUrls(), known.clientUrls(), known.learner())),
                MemberVerdict.DONE);
    }

    private Ruling remove(long id, boolean strict) {
        MemberInfo known = present.get(id);
        if (known == null) {
            return refused(absence(id));
        }
        int after = voters() - 1;
        boolean onlyLearnersLeft = after == 0 && present.size() > 1;
        if (!known.learner() && (onlyLearnersLeft || (strict && started(id) < after / 2 + 1))) {
            return refused(MemberVerdict.TOO_FEW_STARTED);
        }
        return new Ruling(new ClusterMembers(present.minus(id), removed.plus(id)), MemberVerdict.DONE);
    }

    private Ruling removeVoter(MemberChange.RemoveVoter change, boolean strict) {
        Ruling ruling = remove(change.id(), strict);
        if (ruling.verdict() != MemberVerdict.DONE) {
            return ruling;
        }
        Predicate<Long> remains = ruling.members().present::containsKey;
        long active = change.active().stream().filter(remains).count();
        long inactive = change.inactive().stream().filter(remains).count();
        if (active + inactive == 0) {
            return refused(MemberVerdict.LAST_VOTER);
        }
        return active > inactive ? ruling : refused(MemberVerdict.UNHEALTHY);
    }

    private Ruling keepOnly(long id) {
        MemberInfo kept = present.get(id);
        if (kept == null) {
            return refused(absence(id));
        }
        List<Long> others =
                present.keySet().stream().filter(other -> other != id).toList();
        return new Ruling(
                of(List.of(kept.withLearner(false)), List.copyOf(removed.plusAll(others))), MemberVerdict.DONE);
    }

    private MemberVerdict absence(long id) {
        return removed.contains(id) ? MemberVerdict.REMOVED : MemberVerdict.UNKNOWN;
    }

    private int voters() {
        return present.size() - learners().size();
    }

    // Counts voters. A member with a published name has been started.
    private long started(long without) {
        return present.values().stream()
                .filter(member -> member.id() != without
                        && !member.learner()
                        && !member.name().isEmpty())
                .count();
    }

    private boolean isTaken(List<String> peerUrls, long byOtherThan) {
        return present.values().stream()
                .filter(member -> member.id() != byOtherThan)
                .anyMatch(member -> member.peerUrls().stream().anyMatch(peerUrls::contains));
    }

    private Ruling refused(MemberVerdict verdict) {
        return new Ruling(this, verdict);
    }

    private ClusterMembers with(MemberInfo member) {
        return new ClusterMembers(present.plus(member.id(), member), removed);
    }
}
