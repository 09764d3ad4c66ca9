package io.muster.http.server;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.common.admission.Budget;
import io.muster.common.admission.MemoryPool;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// A [Budget] of an HTTP port, with its metrics and its rejection.
public final class Limit extends Budget {

    private static final String REFUSED = "muster_limit_refused";
    private static final String REFUSED_HELP = "What was refused beyond a limit, by limit.";

    /// @param what the name in the flag `--max-WHAT`
    Limit(String what, long most, MeterRegistry meters) {
        this(what, "--max-" + what + "=" + most, most, meters);
    }

    /// @param what the label of the metrics
    /// @param limit how a rejection names the limit
    public Limit(String what, String limit, long most, MeterRegistry meters) {
        this(what, limit, most, null, meters);
    }

    /// @param draw where its units count too; null for nowhere
    public Limit(String what, String limit, long most, MemoryPool.@Nullable Draw draw, MeterRegistry meters) {
        super(limit, most, draw);
        report(what, this, meters);
    }

    /// Adds the metrics of a budget.
    static void report(String what, Budget budget, MeterRegistry meters) {
        Gauge.builder("muster_limit_used", budget, Budget::used)
                .description("How much there is now, by limit.")
                .tag("limit", what)
                .register(meters);
        Gauge.builder("muster_limit", budget::most)
                .description("How much there may be at once, by limit.")
                .tag("limit", what)
                .register(meters);
        FunctionCounter.builder(REFUSED, budget, Budget::refused)
                .description(REFUSED_HELP)
                .tag("limit", what)
                .register(meters);
    }

    /// The counter of rejections for a limit that concerns single requests, which has no usage.
    static Counter refusals(String what, MeterRegistry meters) {
        return Counter.builder(REFUSED)
                .description(REFUSED_HELP)
                .tag("limit", what)
                .register(meters);
    }

    /// Rejects a request because this limit is reached.
    public void refuse(Response response, Callback callback) {
        response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        PlainText.send(503, refusal() + "\n", response, callback);
    }
}
