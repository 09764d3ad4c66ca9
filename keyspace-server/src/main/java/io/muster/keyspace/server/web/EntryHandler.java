package io.muster.keyspace.server.web;

import java.util.List;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The first handler of a client port. It rejects requests beyond the limits, forbidden requests of web
/// pages, and requests with a malformed path.
///
/// It never waits, and runs on the thread that serves the connection. Work that may wait goes to [#byThread].
public abstract class EntryHandler extends Handler.Wrapper {
    private static final Logger LOG = LoggerFactory.getLogger(EntryHandler.class);

    private final PortUsage usage;
    private final AllowedHosts hosts;
    protected final Cors cors;

    /// @param usage the usage of the port
    /// @param hosts the host names that the port accepts
    /// @param corsOrigins the origins of web pages that browsers may use the port from
    protected EntryHandler(PortUsage usage, AllowedHosts hosts, List<String> corsOrigins) {
        this.usage = usage;
        this.hosts = hosts;
        this.cors = new Cors(corsOrigins);
    }

    @Override
    public final boolean handle(Request request, Response response, Callback callback) {
        if (LOG.isDebugEnabled()) {
            LOG.debug(
                    "[{}] {} remote:{}",
                    request.getMethod(),
                    RequestTarget.of(request),
                    Request.getRemoteAddr(request) + ":" + Request.getRemotePort(request));
        }
        if (usage.refuses(request, response, callback)) {
            return true;
        }
        if (hosts.forbid(request)) {
            PlainText.sendAndClose(421, AllowedHosts.refusal(request), response, callback);
            return true;
        }
        if (cors.forbids(request)) {
            PlainText.sendAndClose(403, Cors.refusal(request) + "\n", response, callback);
            return true;
        }
        RequestTarget target = RequestTarget.of(request);
        RequestPath path;
        try {
            path = RequestPath.of(target.path());
        } catch (IllegalArgumentException e) {
            PlainText.sendAndClose(400, "400 Bad Request", response, callback);
            return true;
        }
        enter(path, request, response, callback);
        return true;
    }

    /// Serves a request whose body may not have arrived yet.
    protected abstract void enter(RequestPath path, Request request, Response response, Callback callback);

    /// Passes a request to the next handlers, on a thread that may wait.
    protected final void byThread(Request request, Response response, Callback callback) {
        request.getComponents().getExecutor().execute(() -> {
            try {
                if (!getHandler().handle(request, response, callback)) {
                    Response.writeError(request, response, callback, 404);
                }
            } catch (Exception e) {
                Response.writeError(request, response, callback, e);
            }
        });
    }

    @Override
    public final InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }
}
