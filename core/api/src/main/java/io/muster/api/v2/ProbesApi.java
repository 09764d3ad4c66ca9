package io.muster.api.v2;

import io.muster.http.server.Routes;
import io.muster.member.health.DiskReport;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// The probes of platforms such as Kubernetes: `/livez` fails when this member needs a restart, `/readyz` when clients
/// should ask another one. Source: the monitoring guide of etcd 3.5.12 and later.
final class ProbesApi {
    private static final List<Check> LIVE = List.of(Check.SERIALIZABLE_READ);
    private static final List<Check> READY =
            List.of(Check.DATA_CORRUPTION, Check.SERIALIZABLE_READ, Check.LINEARIZABLE_READ, Check.NON_LEARNER);

    private final QuorumProbe quorum;
    private final HealthMeters meters;

    /// What is checked, under etcd's names. The second is the check with which etcd detects a deadlock.
    private enum Check {
        DATA_CORRUPTION,
        SERIALIZABLE_READ,
        LINEARIZABLE_READ,
        NON_LEARNER;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    ProbesApi(QuorumProbe quorum, HealthMeters meters) {
        this.meters = meters;
        this.quorum = quorum;
    }

    void addTo(Routes routes) {
        serve(routes, ProbeRoutes.LIVE, LIVE);
        serve(routes, ProbeRoutes.READY, READY);
    }

    private void serve(Routes routes, String path, List<Check> checks) {
        ProbeRoutes.serve(
                routes, path, checks.stream().map(check -> counted(path, check)).toList());
    }

    private ProbeRoutes.ProbeCheck counted(String path, Check check) {
        return new ProbeRoutes.ProbeCheck(check.word(), () -> fault(check).thenApply(fault -> {
            meters.check(path.substring(1), check.word(), fault.isEmpty());
            return fault;
        }));
    }

    private CompletableFuture<String> fault(Check check) {
        return switch (check) {
            case DATA_CORRUPTION -> CompletableFuture.completedFuture(quorum.corruption());
            case SERIALIZABLE_READ -> CompletableFuture.completedFuture(quorum.hang());
            case NON_LEARNER ->
                CompletableFuture.completedFuture(
                        quorum.member().isLearner()
                                ? "not supported for learner"
                                : quorum.member().unreadiness().orElse(""));
            case LINEARIZABLE_READ ->
                quorum.hasLeader()
                        ? quorum.agrees().thenApply(this::quorumFault)
                        : CompletableFuture.completedFuture("RAFT NO LEADER");
        };
    }

    // A member that has stopped following still confirms reads. etcd has no other check for the quorum.
    private String quorumFault(boolean agreed) {
        DiskReport disk = quorum.member().disk();
        if (disk.stalled() || disk.full()) {
            return disk.trouble();
        }
        return agreed ? "" : "the members do not agree in time";
    }
}
