package io.muster.keyspace.server.console;

import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.server.peer.MemberFigures;
import io.muster.keyspace.server.raft.Divergence;
import io.muster.keyspace.server.raft.MemberView;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Asks all members how they are, at most once a second for all who look.
final class Overview {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MemberView member;
    private volatile @Nullable ClusterPart last;
    private long asked;

    Overview(MemberView member) {
        this.member = member;
    }

    /// Waits for the answers, a few seconds at most.
    synchronized ClusterPart now() {
        if (last == null || System.nanoTime() - asked > FRESH_NANOS) {
            last = ask();
            asked = System.nanoTime();
        }
        return last;
    }

    /// The result of the last call of [#now], without waiting.
    ClusterPart latest() {
        ClusterPart known = last;
        return known == null ? now() : known;
    }

    private ClusterPart ask() {
        List<MemberInfo> members = member.members().stream()
                .sorted(Comparator.comparing(MemberInfo::name))
                .toList();
        Map<Long, CompletableFuture<Optional<MemberFigures>>> answers = new LinkedHashMap<>();
        members.stream().filter(this::answers).forEach(each -> answers.put(each.id(), member.figures(each)));
        Map<Long, MemberFigures> figures = new LinkedHashMap<>();
        answers.forEach((id, answer) -> answer.join().ifPresent(told -> figures.put(id, told)));
        long latest =
                figures.values().stream().mapToLong(MemberFigures::index).max().orElse(0);
        long leader = member.status().leaderId();
        Divergence divergence = member.divergence();
        List<MemberRow> rows = members.stream()
                .map(each -> MemberRow.of(each, each.id() == leader, answers(each), figures.get(each.id()), latest)
                        .withTrouble(divergence.trouble(each.id())))
                .toList();
        return ClusterPart.of(
                rows,
                leader != 0,
                divergence,
                member.clusterId(),
                member.keyspace().index());
    }

    private boolean answers(MemberInfo each) {
        return each.id() == member.id() || member.isConnected(each.id());
    }
}
