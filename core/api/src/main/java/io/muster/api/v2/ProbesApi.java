package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.common.admission.Audience;
import io.muster.http.server.Routes;
import io.muster.member.health.DiskReport;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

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

    /// @param fault empty when the check has passed
    private record Result(Check check, String fault) {
        String line() {
            return fault.isEmpty() ? "[+]" + check.word() + " ok\n" : "[-]" + check.word() + " failed: " + fault + "\n";
        }
    }

    ProbesApi(QuorumProbe quorum, HealthMeters meters) {
        this.meters = meters;
        this.quorum = quorum;
    }

    void addTo(Routes routes) {
        serve(routes, "/livez", LIVE);
        serve(routes, "/readyz", READY);
    }

    private void serve(Routes routes, String path, List<Check> checks) {
        routes.serve(path, "GET", Audience.ANYONE, context -> answer(context, path, wanted(context, checks)));
        for (Check check : checks) {
            routes.serve(
                    path + "/" + check.word(),
                    "GET",
                    Audience.ANYONE,
                    context -> answer(context, path, List.of(check)));
        }
    }

    private static List<Check> wanted(Context context, List<Check> checks) {
        List<String> without = context.queryParams("exclude");
        List<String> only = context.queryParams("allowlist");
        return checks.stream()
                .filter(check -> !without.contains(check.word()))
                .filter(check -> only.isEmpty() || only.contains(check.word()))
                .toList();
    }

    private void answer(Context context, String path, List<Check> checks) {
        List<CompletableFuture<Result>> results = checks.stream()
                .map(check -> fault(check).thenApply(fault -> {
                    meters.check(path.substring(1), check.word(), fault.isEmpty());
                    return new Result(check, fault);
                }))
                .toList();
        context.future(() -> CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenRun(() -> answer(
                        context,
                        results.stream().map(CompletableFuture::join).toList(),
                        context.queryParamMap().containsKey("verbose"))));
    }

    private static void answer(Context context, List<Result> results, boolean verbose) {
        boolean passed = results.stream().allMatch(result -> result.fault().isEmpty());
        String lines = results.stream().map(Result::line).collect(Collectors.joining());
        context.header("X-Content-Type-Options", "nosniff");
        Routes.text(context, passed ? 200 : 503, passed ? (verbose ? lines : "") + "ok\n" : lines);
    }

    private CompletableFuture<String> fault(Check check) {
        return switch (check) {
            case DATA_CORRUPTION -> CompletableFuture.completedFuture(quorum.corruption());
            case SERIALIZABLE_READ -> CompletableFuture.completedFuture(quorum.hang());
            case NON_LEARNER ->
                CompletableFuture.completedFuture(quorum.member().isLearner() ? "not supported for learner" : "");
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
