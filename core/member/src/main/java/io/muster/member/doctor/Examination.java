package io.muster.member.doctor;

import io.muster.keyspace.quorum.Voters;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.health.Divergence;
import io.muster.member.voters.Observed;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cluster as one member has just observed it.
///
/// @param index the Raft index that the observer had applied before it asked the others
/// @param seen the same members as the `QuorumRule` sees them
/// @param replacement the replacement that is in progress; null if there is none
/// @param machineIds the findings about fleet's machine IDs
/// @param trial null unless healing is configured on the observer
public record Examination(
        boolean quorum,
        long index,
        Divergence divergence,
        Set<Long> voters,
        List<Observed> members,
        Voters seen,
        @Nullable Replacement replacement,
        List<Problem> machineIds,
        HealingChecks.@Nullable Trial trial) {

    /// The IDs of a new member, and of the one that is removed once it has caught up.
    public record Replacement(long newcomer, long predecessor) {}

    int targetSize() {
        return seen.targetSize();
    }

    /// A member's label, with its ID if another member has the same name, as during a replacement.
    String label(Observed member) {
        boolean shared = members.stream()
                        .filter(each -> each.label().equals(member.label()))
                        .count()
                > 1;
        return shared ? member.label() + " (" + member.info().hexId() + ")" : member.label();
    }

    String labels(List<Observed> some) {
        return some.stream().map(this::label).collect(Collectors.joining(", "));
    }

    Optional<Observed> member(long id) {
        return members.stream().filter(each -> each.info().id() == id).findFirst();
    }

    /// Whether nothing is committed, because the quorum needs a voter that has stopped following for lack of memory.
    boolean isStalled() {
        List<Observed> reachable = members.stream()
                .filter(each -> each.connected() && voters.contains(each.info().id()))
                .toList();
        long following = reachable.stream().filter(each -> !each.isFull()).count();
        return following < reachable.size() && following <= voters.size() / 2;
    }

    /// Whether membership changes and deletes can succeed.
    boolean commits() {
        return quorum && !isStalled();
    }

    /// The voters that are in the member list.
    List<Observed> listedVoters() {
        return members.stream()
                .filter(each -> voters.contains(each.info().id()))
                .toList();
    }

    /// The listed voters, grouped by the machine that they run on.
    List<List<Observed>> machines() {
        return listedVoters().stream()
                .map(one -> listedVoters().stream()
                        .filter(other -> other.equals(one) || !Collections.disjoint(one.machine(), other.machine()))
                        .toList())
                .distinct()
                .toList();
    }

    /// Whether this alone is `no problems found`: the cluster survives the loss of any one machine and,
    /// where healing is configured, replaces it.
    public boolean givesPromise() {
        return findings().isEmpty() && notes().isEmpty();
    }

    /// Whether the loss of one machine may stop the cluster, even if all members work now.
    public boolean isFragile() {
        return !SurvivalChecks.of(this).isEmpty();
    }

    /// The limits of a cluster that is as its operator has set it up. They are no problems, but rule out the
    /// promise.
    public List<Problem> notes() {
        return SurvivalChecks.notes(this);
    }

    /// The parts of the promise that were checked.
    public Diagnosis.Scope scope() {
        return trial == null ? Diagnosis.Scope.SURVIVAL : Diagnosis.Scope.HEALING;
    }

    /// All problems, errors first.
    public List<Problem> findings() {
        // The remedies of the other findings would repair a side that must not run.
        if (divergence.isFenced()) {
            return List.of(new Problem(
                    true,
                    "fenced",
                    "",
                    "this side of the cluster refuses writes: " + divergence.fence(),
                    divergence.fenceRemedy()));
        }
        return Stream.of(
                        ClusterChecks.of(this).stream(),
                        machineIds.stream(),
                        AuditCheck.of(this).stream(),
                        members.stream().flatMap(each -> MemberChecks.of(this, each).stream()),
                        SurvivalChecks.of(this).stream(),
                        HealingChecks.of(this).stream())
                .flatMap(each -> each)
                .sorted(Comparator.comparing(problem -> !problem.error()))
                .toList();
    }
}
