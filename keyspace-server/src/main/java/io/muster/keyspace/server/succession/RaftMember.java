package io.muster.keyspace.server.succession;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.peer.MemberFigures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// The [LocalMember] of production.
final class RaftMember implements LocalMember {
    private static final Duration QUORUM_LIMIT = Duration.ofSeconds(3);
    // A member that hangs must not delay the heartbeat.
    private static final Duration SETTINGS_LIMIT = Duration.ofSeconds(1);

    private final Member member;
    // Whether each member that responds would stay out. A late response counts for the next heartbeat.
    private final Map<Long, Boolean> staysOut = new ConcurrentHashMap<>();

    RaftMember(Member member) {
        this.member = member;
    }

    @Override
    public Role role() {
        long leader = member.status().leaderId();
        if (leader == 0 || history() == 0 || member.divergence().isFenced()) {
            return Role.DETACHED;
        }
        return leader == member.id() ? Role.LEADER : Role.FOLLOWER;
    }

    @Override
    public long history() {
        return member.history();
    }

    @Override
    public ConditionList conditions() {
        return member.conditions();
    }

    @Override
    public CompletableFuture<Optional<Confirmed>> confirm() {
        return within(QUORUM_LIMIT, member.keyspace().barrier().thenApply(Optional::isEmpty), false)
                .thenCompose(quorum -> quorum ? survey() : CompletableFuture.completedFuture(Optional.empty()));
    }

    private CompletableFuture<Optional<Confirmed>> survey() {
        long index = member.status().index();
        List<MemberInfo> members = member.members();
        List<MemberInfo> others =
                members.stream().filter(each -> each.id() != member.id()).toList();
        staysOut.keySet().retainAll(others.stream().map(MemberInfo::id).toList());
        CompletableFuture<Boolean> asked = CompletableFuture.allOf(
                        others.stream().map(this::ask).toArray(CompletableFuture[]::new))
                .thenApply(_ -> true);
        return within(SETTINGS_LIMIT, asked, false).thenApply(_ -> {
            Map<Long, Boolean> known = Map.copyOf(staysOut);
            return Optional.of(new Confirmed(
                    member.clusterId(),
                    index,
                    member.targetSize(),
                    peerUrls(members),
                    peerUrls(members.stream()
                            .filter(each -> each.id() == member.id())
                            .toList()),
                    obstacle(others.stream()
                            .filter(each -> !known.getOrDefault(each.id(), true))
                            .map(each -> each.name().isEmpty() ? each.hexId() : each.name())
                            .toList()),
                    others.stream().allMatch(each -> known.containsKey(each.id()))));
        });
    }

    private CompletableFuture<Void> ask(MemberInfo other) {
        return member.figures(other).thenAccept(figures -> figures.map(MemberFigures::vitals)
                .ifPresentOrElse(
                        vitals -> staysOut.put(other.id(), vitals.staysOut()), () -> staysOut.remove(other.id())));
    }

    private Optional<Obstacle> obstacle(List<String> lacking) {
        if (!Feature.AUTOMATIC_RESTORE.isIn(member.cluster().version())) {
            return Optional.of(new Obstacle(
                    "that needs cluster version " + Feature.AUTOMATIC_RESTORE.version()
                            + ", because members of earlier releases would not stay out",
                    "start or replace all initial members, upgrade them, and remove --max-cluster-version"));
        }
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(new Obstacle(
                        "--backup-restore-after is not set on " + String.join(", ", lacking), "set it on all members"));
    }

    private static List<String> peerUrls(List<MemberInfo> members) {
        return members.stream()
                .flatMap(each -> each.peerUrls().stream())
                .sorted()
                .toList();
    }

    private <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> result, T otherwise) {
        CompletableFuture<T> limited = result.exceptionally(_ -> otherwise);
        member.scheduler().after(limit.toNanos(), () -> limited.complete(otherwise));
        return limited;
    }
}
