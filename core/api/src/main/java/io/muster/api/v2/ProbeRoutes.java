package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.common.admission.Audience;
import io.muster.http.server.Routes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The routes and the response format of a probe such as `/readyz`. Source: the monitoring guide of etcd
/// 3.5.12 and later.
public final class ProbeRoutes {
    public static final String LIVE = "/livez";
    public static final String READY = "/readyz";

    // Some load balancers use HEAD.
    static final String METHODS = "GET,HEAD";

    /// One line of a probe.
    ///
    /// @param fault must not block; gives an empty text if the check passes
    public record ProbeCheck(String name, Supplier<CompletableFuture<String>> fault) {}

    private record Result(String name, String fault) {
        String line() {
            // The text may quote other machines, which must not start another line.
            return fault.isEmpty()
                    ? "[+]" + name + " ok\n"
                    : "[-]" + name + " failed: " + fault.replaceAll("\\p{Cc}", " ") + "\n";
        }
    }

    private ProbeRoutes() {}

    /// Serves all checks at the path, and each one below it.
    public static void serve(Routes routes, String path, List<ProbeCheck> checks) {
        routes.serve(path, METHODS, Audience.ANYONE, context -> answer(context, wanted(context, checks)));
        for (ProbeCheck check : checks) {
            routes.serve(
                    path + "/" + check.name(), METHODS, Audience.ANYONE, context -> answer(context, List.of(check)));
        }
    }

    /// Serves `/livez` for a server without a Raft engine, which needs no restart while it responds.
    public static void serveLive(Routes routes) {
        serve(routes, LIVE, List.of(new ProbeCheck("serializable_read", () -> CompletableFuture.completedFuture(""))));
    }

    /// Whether a path belongs to a probe.
    public static boolean contains(String path) {
        return path.equals(LIVE) || path.equals(READY) || path.startsWith(LIVE + "/") || path.startsWith(READY + "/");
    }

    private static List<ProbeCheck> wanted(Context context, List<ProbeCheck> checks) {
        List<String> without = context.queryParams("exclude");
        List<String> only = context.queryParams("allowlist");
        return checks.stream()
                .filter(check -> !without.contains(check.name()))
                .filter(check -> only.isEmpty() || only.contains(check.name()))
                .toList();
    }

    static void answer(Context context, List<ProbeCheck> checks) {
        List<CompletableFuture<Result>> results = checks.stream()
                .map(check -> check.fault().get().thenApply(fault -> new Result(check.name(), fault)))
                .toList();
        Routes.respondWhen(
                context,
                CompletableFuture.allOf(results.toArray(CompletableFuture[]::new)),
                _ -> send(context, results.stream().map(CompletableFuture::join).toList()));
    }

    private static void send(Context context, List<Result> results) {
        boolean passed = results.stream().allMatch(result -> result.fault().isEmpty());
        boolean verbose = context.queryParamMap().containsKey("verbose");
        String lines = results.stream().map(Result::line).collect(Collectors.joining());
        context.header("X-Content-Type-Options", "nosniff");
        Routes.text(context, passed ? 200 : 503, passed ? (verbose ? lines : "") + "ok\n" : lines);
    }
}
