package io.muster.discovery.edge;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.http.server.ClientCounter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The limiter of each client's requests. It rejects requests beyond the [RequestLimits] at once; other clients
/// notice nothing.
public final class RequestLimiter extends Handler.Wrapper {
    private final RequestLimits limits;
    private final RateLimiter rate;
    private final ClientCounter open = new ClientCounter();
    private final Counter openRejected;
    private final Counter rateRejected;

    public RequestLimiter(RequestLimits limits, MeterRegistry meters, Handler next) {
        super(next);
        this.limits = limits;
        int aSecond = Math.max(1, limits.requestsPerSecond());
        this.rate = new RateLimiter((long) RequestLimits.BURST_SECONDS * aSecond, aSecond, Duration.ofSeconds(1));
        this.openRejected = rejections("open_requests", meters);
        this.rateRejected = rejections("rate", meters);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        InetAddress client = ClientCounter.of(request);
        Optional<Excess> excess = enter(client);
        if (excess.isPresent()) {
            if (excess.get().seconds() > 0) {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, excess.get().seconds());
            }
            reject(429, "Too many requests", excess.get().cause(), response, callback);
            return true;
        }
        Request.addCompletionListener(request, _ -> leave(client));
        return super.handle(request, response, callback);
    }

    /// Counts a request, or rejects it. [#leave] ends one that was counted.
    Optional<Excess> enter(InetAddress client) {
        if (limits.requestsPerSecond() > 0) {
            long seconds = rate.tryAcquire(client);
            if (seconds > 0) {
                rateRejected.increment();
                String cause = client.getHostAddress() + " sent more than " + limits.requestsPerSecond()
                        + " requests per second; try again in " + seconds + " s";
                return Optional.of(new Excess(cause, seconds));
            }
        }
        if (limits.openRequests() > 0 && open.enter(client) > limits.openRequests()) {
            open.leave(client);
            openRejected.increment();
            String cause = client.getHostAddress() + " has more than " + limits.openRequests()
                    + " open requests; try again when some have ended";
            return Optional.of(new Excess(cause, 0));
        }
        return Optional.empty();
    }

    void leave(InetAddress client) {
        if (limits.openRequests() > 0) {
            open.leave(client);
        }
    }

    private static void reject(int status, String message, String cause, Response response, Callback callback) {
        new JsonError(status, message, cause).write(response, callback);
    }

    /// The counter of requests beyond a limit.
    public static Counter rejections(String limit, MeterRegistry meters) {
        return Counter.builder("muster_discovery_refused_requests")
                .description("Requests beyond a limit, by the limit.")
                .tag("limit", limit)
                .register(meters);
    }
}
