package io.muster.api.console;

import io.muster.host.loop.Scheduler;
import io.muster.member.MemberStores;
import io.muster.member.doctor.Examination;
import io.muster.member.doctor.Examiner;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster's part of the members page.
final class Overview {
    // An open page asks again and again.
    private static final Duration REHEARSAL_AGE = Duration.ofSeconds(30);

    private final MemberStores member;
    private final Examiner examiner;
    private volatile @Nullable ClusterPart last;

    Overview(MemberStores member) {
        this.member = member;
        this.examiner = new Examiner(member, Scheduler.SYSTEM, REHEARSAL_AGE);
    }

    /// Waits for the answers, a few seconds at most.
    ClusterPart now() {
        ClusterPart part = show(examiner.examine().join());
        last = part;
        return part;
    }

    /// The result of the last call of [#now], without waiting.
    ClusterPart latest() {
        ClusterPart known = last;
        return known == null ? now() : known;
    }

    private ClusterPart show(Examination cluster) {
        long latest = cluster.members().stream()
                .mapToLong(each -> each.figures() == null ? 0 : each.figures().index())
                .max()
                .orElse(0);
        long leader = member.status().leaderId();
        List<MemberRow> rows = cluster.members().stream()
                .map(each -> MemberRow.of(
                                each.info(), each.info().id() == leader, each.connected(), each.figures(), latest)
                        .withTrouble(cluster.divergence().trouble(each.info().id())))
                .toList();
        return ClusterPart.of(
                rows,
                leader != 0,
                cluster.divergence(),
                member.clusterId(),
                member.keyspace().index(),
                cluster.findings(),
                cluster.isFragile());
    }
}
