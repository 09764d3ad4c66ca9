package io.muster.keyspace.server.web;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The limit of something that is counted. Requests beyond it are rejected at once and do not wait. May be
/// used from any thread.
public final class Limit {
    private final String flag;
    private final long most;
    private final AtomicLong now = new AtomicLong();
    private final Counter refused;

    /// @param what the name in the flag `--max-WHAT`
    Limit(String what, long most, MeterRegistry meters) {
        this.flag = "--max-" + what;
        this.most = most;
        Gauge.builder("muster_limit_used", now, AtomicLong::get)
                .description("How much there is now, by limit.")
                .tag("limit", what)
                .register(meters);
        Gauge.builder("muster_limit", () -> most)
                .description("How much there may be at once, by limit.")
                .tag("limit", what)
                .register(meters);
        this.refused = refusals(what, meters);
    }

    /// The counter of rejections for a limit that concerns single requests, which has no usage.
    static Counter refusals(String what, MeterRegistry meters) {
        return Counter.builder("muster_limit_refused")
                .description("What was refused beyond a limit, by limit.")
                .tag("limit", what)
                .register(meters);
    }

    /// Takes one unit; false when the limit is reached. Call [#leave] to release it.
    public boolean enter() {
        return enter(1);
    }

    /// Takes several units at once.
    public boolean enter(long much) {
        if (now.addAndGet(much) <= most) {
            return true;
        }
        now.addAndGet(-much);
        refused.increment();
        return false;
    }

    /// Whether no unit is left.
    boolean isReached() {
        return now.get() >= most;
    }

    public void leave() {
        leave(1);
    }

    public void leave(long much) {
        now.addAndGet(-much);
    }

    /// The message of a rejection.
    String refusal() {
        return "this server has reached " + flag + "=" + most + "; try again later or use another server";
    }

    /// Rejects a request because this limit is reached.
    public void refuse(Response response, Callback callback) {
        response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        PlainText.send(503, refusal() + "\n", response, callback);
    }
}
