package io.muster.discovery.http;

import io.muster.discovery.backend.Backend;
import io.muster.discovery.registry.Registry;
import io.muster.keyspace.server.api.ClientSettings;
import io.muster.keyspace.server.web.ContentTypeAsWritten;
import io.muster.keyspace.server.web.Redirect;
import io.muster.keyspace.server.web.RequestPath;
import io.muster.keyspace.server.web.RequestTarget;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/// The router before all pages. It passes requests below a token to the registry's keyspace, whose answer goes
/// back unchanged. It also answers redirects and invalid paths.
public final class TokenRouter extends Handler.Wrapper {
    private static final String DOCUMENTATION = "https://coreos.com/docs/cluster-management/setup/cluster-discovery/";

    private final TokenKeysHandler keys;
    private final ServiceApi tokens;
    private final Metrics metrics;

    public TokenRouter(Backend backend, Registry registry, ServiceApi tokens, Metrics metrics) {
        this.keys = new TokenKeysHandler(backend, registry, ClientSettings.DEFAULT);
        this.tokens = tokens;
        this.metrics = metrics;
    }

    // Keys are served without blocking. Other requests go to a thread that may block.
    @Override
    public InvocationType getInvocationType() {
        return InvocationType.NON_BLOCKING;
    }

    @Override
    protected void doStop() throws Exception {
        super.doStop();
        keys.close();
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        RequestPath path;
        try {
            path = RequestPath.of(RequestTarget.of(request).path());
        } catch (IllegalArgumentException e) {
            PlainResponse.badRequest(response, callback);
            return true;
        }
        return switch (TokenRoute.of(path)) {
            case TokenRoute.Home _ -> {
                Redirect.to(DOCUMENTATION, request, response, callback);
                yield true;
            }
            case TokenRoute.Page _ -> {
                if (path.decoded().equals("/new") && request.getMethod().equals("GET")) {
                    tokens.answerNew(RequestTarget.of(request).query(), request, response, callback);
                } else {
                    handOn(request, response, callback);
                }
                yield true;
            }
            case TokenRoute.Nowhere _ -> {
                PlainResponse.notFound(response, callback);
                yield true;
            }
            case TokenRoute.Elsewhere elsewhere -> {
                Redirect.toClean(elsewhere.path(), request, response, callback);
                yield true;
            }
            case TokenRoute.Registered registered -> {
                if (registered.methods().contains(request.getMethod())) {
                    Request.addCompletionListener(
                            request, _ -> metrics.countToken(response.getStatus(), request.getMethod()));
                    keys.serve(registered.token(), registered.key(), request, response, callback);
                } else {
                    PlainResponse.methodNotAllowed(response, callback);
                }
                yield true;
            }
        };
    }

    private void handOn(Request request, Response response, Callback callback) {
        request.getComponents().getExecutor().execute(() -> {
            try {
                if (!super.handle(request, new ContentTypeAsWritten(request, response), callback)) {
                    Response.writeError(request, response, callback, 404);
                }
            } catch (Exception e) {
                Response.writeError(request, response, callback, e);
            }
        });
    }
}
