package io.muster.keyspace.server.succession;

import io.muster.common.cluster.Feature;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.member.Member;
import io.muster.member.peer.MemberFigures;
import io.muster.member.peer.Vitals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The [LocalMember] of production.
record RaftMember(Member member) implements LocalMember {
    private static final Duration QUORUM_LIMIT = Duration.ofSeconds(3);
    // A member that hangs must not delay the heartbeat.
    private static final Duration SETTINGS_LIMIT = Duration.ofSeconds(1);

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
        List<CompletableFuture<Optional<Vitals>>> asked =
                members.stream().map(this::vitalsOf).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenApply(_ -> {
            List<String> lacking = new ArrayList<>();
            boolean complete = true;
            for (int i = 0; i < members.size(); i++) {
                MemberInfo each = members.get(i);
                Optional<Vitals> vitals = asked.get(i).join();
                complete &= vitals.isPresent() || each.id() == member.id();
                if (vitals.filter(found -> !found.staysOut()).isPresent()) {
                    lacking.add(each.name().isEmpty() ? each.hexId() : each.name());
                }
            }
            return Optional.of(new Confirmed(
                    member.clusterId(),
                    index,
                    member.targetSize(),
                    peerUrls(members),
                    peerUrls(members.stream()
                            .filter(each -> each.id() == member.id())
                            .toList()),
                    obstacle(lacking),
                    complete));
        });
    }

    private CompletableFuture<Optional<Vitals>> vitalsOf(MemberInfo other) {
        return other.id() == member.id()
                ? CompletableFuture.completedFuture(Optional.empty())
                : within(
                        SETTINGS_LIMIT,
                        member.figures(other).thenApply(figures -> figures.map(MemberFigures::vitals)),
                        Optional.empty());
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
