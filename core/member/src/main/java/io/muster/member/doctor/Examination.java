package io.muster.member.doctor;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.membership.MemberPlan;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.MemberStores;
import io.muster.member.health.Divergence;
import io.muster.member.peer.CallingPeer;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Vitals;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cluster as one member has just observed it.
///
/// @param index the Raft index that the observer had applied before it asked the others
/// @param targetSize the number of voters that the cluster is meant to have
/// @param replacement the replacement that is in progress; null if there is none
/// @param machineIds the findings about fleet's machine IDs
public record Examination(
        boolean quorum,
        long index,
        Divergence divergence,
        Set<Long> voters,
        List<Observed> members,
        int targetSize,
        @Nullable Replacement replacement,
        List<Problem> machineIds) {
    private static final long QUORUM_WAIT_SECONDS = 3;

    /// The IDs of a new member, and of the one that is removed once it has caught up.
    public record Replacement(long newcomer, long predecessor) {}

    /// One member.
    ///
    /// @param connected whether the observer has a link to it, or is it
    /// @param figures null if it sent none
    /// @param askedMillis when it was asked, by the observer's monotonic clock
    /// @param answeredMillis when it responded
    public record Observed(
            MemberInfo info,
            boolean connected,
            CallingPeer caller,
            @Nullable MemberFigures figures,
            long askedMillis,
            long answeredMillis) {
        Optional<Vitals> vitals() {
            return Optional.ofNullable(figures).map(MemberFigures::vitals);
        }

        boolean isFull() {
            return vitals().map(Vitals::full).orElse(false);
        }

        String label() {
            return "member " + (info.name().isEmpty() ? info.hexId() : info.name());
        }
    }

    /// A member's label, with its ID if another member has the same name, as during a replacement.
    String label(Observed member) {
        boolean shared = members.stream()
                        .filter(each -> each.label().equals(member.label()))
                        .count()
                > 1;
        return shared ? member.label() + " (" + member.info().hexId() + ")" : member.label();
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

    /// Asks all members, which takes a few seconds at most.
    static Examination of(MemberStores member) {
        long index = member.status().index();
        boolean hasLeader = member.status().leaderId() != 0;
        // A member that has stopped following cannot read, but a leader stays in office only with a quorum.
        CompletableFuture<Boolean> quorum = !hasLeader || member.disk().full()
                ? CompletableFuture.completedFuture(hasLeader)
                : member.keyspace()
                        .barrier()
                        .thenApply(Optional::isEmpty)
                        .completeOnTimeout(false, QUORUM_WAIT_SECONDS, TimeUnit.SECONDS);
        List<CompletableFuture<Observed>> asked = member.members().stream()
                .sorted(Comparator.comparing(MemberInfo::name))
                .map(each -> observe(member, each))
                .toList();
        return new Examination(
                quorum.join(),
                index,
                member.divergence(),
                quorum.join() ? member.voters() : member.latestVoters(),
                asked.stream().map(CompletableFuture::join).toList(),
                member.targetSize(),
                replacement(member),
                MachineIdCheck.of(member));
    }

    private static @Nullable Replacement replacement(MemberStores member) {
        MemberPlan plan = member.cluster().plan();
        Set<Long> present = member.members().stream().map(MemberInfo::id).collect(Collectors.toSet());
        return present.contains(plan.newcomer()) && present.contains(plan.replaces())
                ? new Replacement(plan.newcomer(), plan.replaces())
                : null;
    }

    private static CompletableFuture<Observed> observe(MemberStores member, MemberInfo other) {
        long asked = millis();
        boolean connected = other.id() == member.id() || member.isConnected(other.id());
        CallingPeer caller = member.caller(other.id());
        return connected || member.awaitsRepair(other.id())
                ? member.figures(other)
                        .thenApply(figures ->
                                new Observed(other, connected, caller, figures.orElse(null), asked, millis()))
                : CompletableFuture.completedFuture(new Observed(other, false, caller, null, asked, asked));
    }

    private static long millis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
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
        return Stream.concat(
                        Stream.concat(ClusterChecks.of(this).stream(), machineIds.stream()),
                        members.stream().flatMap(each -> MemberChecks.of(this, each).stream()))
                .sorted(Comparator.comparing(problem -> !problem.error()))
                .toList();
    }
}
