package io.muster.keyspace.server.api;

import io.muster.keyspace.Key;
import io.muster.keyspace.server.console.Console;
import io.muster.keyspace.server.web.BufferedRequest;
import io.muster.keyspace.server.web.ContentTypeAsWritten;
import io.muster.keyspace.server.web.EntryHandler;
import io.muster.keyspace.server.web.PlainText;
import io.muster.keyspace.server.web.PortUsage;
import io.muster.keyspace.server.web.Redirect;
import io.muster.keyspace.server.web.RequestBody;
import io.muster.keyspace.server.web.RequestPath;
import io.muster.keyspace.server.web.RequestTarget;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The first handler of a member's client port. It handles everything that depends on the path alone, serves
/// `/v2/keys`, and passes other requests to the APIs.
final class RequestDispatcher extends EntryHandler {
    private static final String KEYS = "/v2/keys";
    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final List<String> ADMINISTRATION =
            List.of("/v2/auth", "/v2/members", "/v2/snapshot", "/config/local/log", "/debug/");

    private final KeysHandler keys;
    private final Authenticator authenticator;
    private final PortUsage usage;
    private final boolean hasPages;
    private final Supplier<Console> console;

    RequestDispatcher(
            KeysHandler keys,
            Authenticator authenticator,
            PortUsage usage,
            ClientSettings settings,
            Supplier<Console> console) {
        super(usage, settings.hosts(), settings.corsOrigins());
        this.usage = usage;
        this.keys = keys;
        this.authenticator = authenticator;
        this.hasPages = settings.pages();
        this.console = console;
    }

    @Override
    protected void enter(RequestPath path, Request request, Response response, Callback callback) {
        cors.allow(request, response);
        if (request.getMethod().equals("OPTIONS")) {
            response.setStatus(200);
            response.write(true, null, callback);
            return;
        }
        String decoded = path.decoded();
        if (!path.isClean()) {
            Redirect.toClean(path, request, response, callback);
            return;
        }
        if (decoded.startsWith(KEYS) && (decoded.length() == KEYS.length() || decoded.charAt(KEYS.length()) == '/')) {
            String spelt = decoded.substring(KEYS.length());
            authenticator.identify(request, response, callback, caller -> {
                Key key = Key.of(spelt);
                keys.serve(key, asked -> authenticator.admits(caller, spelt, asked), request, response, callback);
            });
            return;
        }
        if (hasPages && Console.isAskedFor(decoded, request)) {
            console.get().serve(decoded, request, response, callback);
            return;
        }
        if (decoded.chars().anyMatch(c -> c < ' ')) {
            // Servlet paths cannot contain such a character, so nothing is served there.
            PlainText.send(404, "404 page not found\n", response, callback);
            return;
        }
        Request plain =
                new Plain(request, path.location(RequestTarget.of(request).query()));
        if (ADMINISTRATION.stream().anyMatch(decoded::startsWith)) {
            authenticator.identify(request, response, callback, caller -> {
                Authenticator.introduce(caller, plain);
                handOn(plain, response, callback);
            });
        } else {
            handOn(plain, response, callback);
        }
    }

    // A thread is used only once the body has arrived, so a slow body holds none.
    private void handOn(Request request, Response response, Callback callback) {
        if (RequestBody.isPresent(request)) {
            RequestBody.read(request, response, BODY_BYTES_MAX, usage, new RequestBody.Reader() {
                @Override
                public void onBody(byte[] body) {
                    serveByThread(new BufferedRequest(request, body), response, callback);
                }

                @Override
                public void onFault(RequestBody.Fault fault) {
                    refuseBody(fault, response, callback);
                }
            });
        } else {
            serveByThread(request, response, callback);
        }
    }

    private void serveByThread(Request request, Response response, Callback callback) {
        byThread(request, new ContentTypeAsWritten(request, response), callback);
    }

    private void refuseBody(RequestBody.Fault fault, Response response, Callback callback) {
        switch (fault) {
            case TOO_LARGE ->
                PlainText.send(
                        413, "the request body is larger than " + BODY_BYTES_MAX + " bytes\n", response, callback);
            case NO_ROOM -> PlainText.send(503, usage.bodyRefusal() + "\n", response, callback);
            case BROKEN -> PlainText.send(400, "unexpected EOF\n", response, callback);
        }
    }

    /// A request in the form that servlets accept. They reject encoded characters that could make a path
    /// ambiguous; a cleaned and decoded path has none. Javalin has no routes for unknown methods, so these
    /// are replaced by one that is never served.
    private static final class Plain extends Request.Wrapper {
        private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "TRACE");

        private final HttpURI uri;

        Plain(Request request, String location) {
            super(request);
            uri = HttpURI.build(request.getHttpURI()).pathQuery(location).asImmutable();
        }

        @Override
        public String getMethod() {
            String method = super.getMethod();
            return METHODS.contains(method) ? method : "PATCH";
        }

        @Override
        public HttpURI getHttpURI() {
            return uri;
        }
    }
}
