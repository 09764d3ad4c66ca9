package io.muster.discovery.edge;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.muster.http.server.RequestTarget;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The graceful shutdown of the port. It answers running requests, and rejects new ones with status 503. It
/// leaves watches open until their connections close. Nodes retry after a closed connection, but give up at an
/// answer without an event.
public final class GracefulShutdown extends Handler.Wrapper {
    static final String STOPPING = "the server is stopping; try again";

    private static final Pattern WAIT = Pattern.compile("(^|&)wait=(?!f|F|0)");

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger waits = new AtomicInteger();
    private final CountDownLatch answered = new CountDownLatch(1);
    private volatile boolean stopping;

    public GracefulShutdown(MeterRegistry meters, Handler next) {
        super(next);
        gauge("muster_discovery_open_requests", "Requests being answered, waits left out.", requests, meters);
        gauge("muster_discovery_open_waits", "Clients that wait for an event.", waits, meters);
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        boolean waits = isWait(request);
        enter(waits);
        Request.addCompletionListener(request, _ -> leave(waits));
        if (stopping) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
            new JsonError(503, "Service unavailable", STOPPING).write(response, callback);
            return true;
        }
        return super.handle(request, response, callback);
    }

    /// Counts a request until [#leave].
    ///
    /// @param waits whether the client waits for an event
    void enter(boolean waits) {
        (waits ? this.waits : requests).incrementAndGet();
    }

    void leave(boolean waits) {
        if ((waits ? this.waits : requests).decrementAndGet() == 0 && stopping && !waits) {
            answered.countDown();
        }
    }

    boolean refusesRequests() {
        return stopping;
    }

    /// Stops accepting connections.
    public void stopAccepting() {
        for (Connector connector : getServer().getConnectors()) {
            var _ = connector.shutdown();
        }
        stopping = true;
    }

    /// Waits until all requests but watches are answered, or until the timeout.
    ///
    /// @return whether all were answered
    public boolean awaitRequests(Duration timeout) throws InterruptedException {
        if (requests.get() == 0) {
            return true;
        }
        return answered.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static boolean isWait(Request request) {
        String query = RequestTarget.of(request).query();
        return query != null && WAIT.matcher(query).find();
    }

    private static void gauge(String name, String help, AtomicInteger value, MeterRegistry meters) {
        Gauge.builder(name, value::get).description(help).strongReference(true).register(meters);
    }
}
