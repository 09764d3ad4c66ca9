package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.Dialect;
import io.muster.api.Emulation;
import io.muster.common.admission.Audience;
import io.muster.http.server.Routes;
import io.muster.keyspace.wire.HealthJson;
import io.muster.member.MemberStatus;
import io.muster.member.health.Divergence;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The API of a member's health and version: `/health` and `/version`. Source: `admin_guide.md` of etcd 2.3.
final class StatusApi {
    private final MemberStatus member;
    private final QuorumProbe quorum;
    private final HealthMeters meters;
    private final Supplier<Emulation> emulation;

    StatusApi(MemberStatus member, QuorumProbe quorum, HealthMeters meters, Supplier<Emulation> emulation) {
        this.meters = meters;
        this.member = member;
        this.quorum = quorum;
        this.emulation = emulation;
    }

    void addTo(Routes routes) {
        routes.serve("/version", "GET", Audience.ANYONE, this::version);
        routes.serve("/health", "GET", Audience.ANYONE, this::health);
    }

    private void version(Context context) {
        Dialect dialect = emulation.get().version();
        if (dialect.hasFirstPaths()) {
            Routes.text(context, 200, "etcd " + dialect.serverVersion());
            return;
        }
        Map<String, String> versions = new LinkedHashMap<>();
        versions.put("etcdserver", dialect.serverVersion());
        versions.put("etcdcluster", dialect.clusterVersion());
        if (dialect.isAtLeast(Dialect.V3_6)) {
            versions.put("storage", dialect.clusterVersion());
        }
        context.json(versions);
    }

    private void health(Context context) {
        context.header(HealthJson.MEMBER_HEADER, Long.toHexString(member.id()));
        if ("true".equals(context.queryParam("serializable"))) {
            context.future(() -> quorum.v3Loaded().get().thenRun(() -> answerHealth(context, true)));
        } else {
            context.future(() -> quorum.agrees().thenAccept(agreed -> answerHealth(context, agreed)));
        }
    }

    // A healthy response without remarks has etcd's exact text.
    private void answerHealth(Context context, boolean agreed) {
        String hang = quorum.hang();
        Divergence divergence = member.divergence();
        boolean corrupt = divergence.inDoubt() || !member.disk().damage().isEmpty();
        List<String> excluded = context.queryParams("exclude");
        String alarm = Stream.concat(corrupt ? Stream.of("CORRUPT") : Stream.empty(), quorum.alarms().stream())
                .filter(name -> !excluded.contains(name))
                .findFirst()
                .orElse("");
        boolean refuses = member.disk().stalled() || (member.disk().refusal() != null && !excluded.contains("NOSPACE"));
        String diverged = divergence.trouble();
        String blocker = hang.isEmpty() && divergence.isFenced() ? "FENCED" : hang;
        String reason = !blocker.isEmpty()
                ? blocker
                : !alarm.isEmpty()
                        ? "ALARM " + alarm
                        : !agreed && !refuses ? noQuorum() : member.disk().trouble();
        boolean healthy = agreed && blocker.isEmpty() && alarm.isEmpty() && !refuses;
        meters.health(healthy);
        if (!reason.isEmpty() || !diverged.isEmpty()) {
            // The first use of Context#json loads so many classes that a busy member misses etcdctl's timeout.
            context.status(healthy ? 200 : 503)
                    .contentType(Routes.JSON)
                    .result(HealthJson.write(healthy, reason, diverged));
        } else {
            Routes.text(context, 200, emulation.get().scriptVersion().healthy());
        }
    }

    private String noQuorum() {
        String disk = member.disk().trouble();
        return (quorum.hasLeader() ? "no quorum has confirmed a read in time" : "RAFT NO LEADER")
                + (disk.isEmpty() ? "" : "; " + disk);
    }
}
