package io.muster.http.server;

import io.javalin.http.Context;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Nesting;
import io.muster.common.admission.RequestMemory;
import io.muster.common.admission.Reservation;
import io.muster.common.admission.Route;
import io.muster.common.admission.RouteTable;
import io.muster.common.admission.Shortage;
import io.muster.http.tls.RequestCertificates;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// One request on the admission path: its caller is identified, its body is read within the limits, its nesting and
/// its audience are checked, and only then does its route see it.
public final class Exchange implements Consumer<@Nullable Object> {

    private static final String ATTRIBUTE = Exchange.class.getName();
    private static final byte[] NOTHING = {};
    private static final CompletableFuture<?> NO_TURN = CompletableFuture.allOf();

    private final EntryHandler port;
    private final RequestPath path;
    private final Request request;
    private final Response response;
    private final Callback callback;

    // One step runs at a time, and each hands over to the next one.
    private RouteTable.Entry<Exchange, RouteHandler> entry = Routes.NOT_FOUND;
    private @Nullable Object caller;
    private byte[] body = NOTHING;
    private int takenBytes;
    private RequestMemory.@Nullable Claim claim;
    private @Nullable Reservation bodyMemory;
    private @Nullable Shortage shortage;
    private volatile CompletableFuture<?> lastTurn = NO_TURN;
    private boolean denied;
    private boolean deep;

    Exchange(EntryHandler port, RequestPath path, Request request, Response response, Callback callback) {
        this.port = port;
        this.path = path;
        this.request = request;
        this.response = response;
        this.callback = callback;
    }

    /// The exchange of a route that runs on a worker thread.
    public static Exchange of(Context context) {
        return (Exchange) context.req().getAttribute(ATTRIBUTE);
    }

    /// The exchange of a request, after [#attach].
    public static Exchange of(Request request) {
        return (Exchange) request.getAttribute(ATTRIBUTE);
    }

    /// Lets code that has only the request find this exchange.
    public void attach() {
        request.setAttribute(ATTRIBUTE, this);
    }

    public Request request() {
        return request;
    }

    public Response response() {
        return response;
    }

    public Callback callback() {
        return callback;
    }

    /// Stops counting a v3 body. The route must then count it elsewhere.
    public void releaseBodyMemory() {
        if (claim != null) {
            claim.close();
        }
    }

    /// Hands over the body, so that it can be collected once it is parsed. Its memory still counts.
    public byte[] takeBody() {
        byte[] taken = body;
        takenBytes += taken.length;
        body = NOTHING;
        return taken;
    }

    /// The size of the body, also after [#takeBody].
    public int bodyLength() {
        return takenBytes + body.length;
    }

    /// Frees the body and its memory, for a request that only waits for its error.
    public void dropBody() {
        body = NOTHING;
        releaseBodyMemory();
        if (bodyMemory != null) {
            bodyMemory.close();
        }
    }

    /// The decoded path.
    public String path() {
        return path.decoded();
    }

    /// The segment of the path that the route calls `{name}`.
    public String segment(String name) {
        return route().segment(name, path());
    }

    /// The part of the path that the route's `*` stands for.
    public String rest() {
        return route().rest(path());
    }

    public Route route() {
        return entry.route();
    }

    /// The caller, as the port's [Gatekeeper] has identified it; null if it has not.
    public @Nullable Object caller() {
        return caller;
    }

    /// The whole body; empty if the route declares none.
    public byte[] body() {
        return body;
    }

    /// The message of a rejection, without a newline.
    public String explain(Rejection rejection) {
        if (shortage != null) {
            return shortage.text();
        }
        return switch (rejection) {
            case TOO_LARGE ->
                "the request body is larger than " + route().body().maxBytes() + " bytes";
            case NO_ROOM -> usage().bodyBytes.refusal();
            case BROKEN -> "unexpected EOF";
            case DEEP_PATH -> Nesting.DEEP_PATH;
            case DEEP_JSON -> Nesting.DEEP_JSON;
        };
    }

    EntryHandler port() {
        return port;
    }

    PortUsage usage() {
        return port.usage;
    }

    RouteHandler handler() {
        return entry.target();
    }

    void begin() {
        entry = port.routes.find(this);
        port.routed(this);
        if (route().audience() == Audience.ANYONE
                || route().audience() == Audience.V3_USERS
                || route().audience() == Audience.SECRET_HOLDERS) {
            accept(null);
        } else {
            port.routes.gatekeeper.identify(this);
        }
    }

    /// Continues with the caller known. For the port's [Gatekeeper] only.
    @Override
    public void accept(@Nullable Object identified) {
        caller = identified;
        denied = isDenied();
        deep = Nesting.isTooDeep(path());
        if (RequestBody.isPresent(request)) {
            // A body that nobody needs is still read, so that the connection stays usable.
            RequestBody.read(this, !denied && !deep && usesBody());
        } else {
            bodyArrived(NOTHING);
        }
    }

    void bodyArrived(byte[] whole) {
        body = whole;
        // Permissions may have changed while the body arrived.
        if (denied || isDenied()) {
            port.routes.gatekeeper.deny(this);
        } else if (deep) {
            reject(Rejection.DEEP_PATH);
        } else if (route().body().format() == Body.Format.JSON) {
            serveJson();
        } else {
            serve();
        }
    }

    void reject(Rejection rejection) {
        if (rejection == Rejection.NO_ROOM && (shortage == null || shortage.temporary())) {
            response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        }
        handler().reject(rejection, this);
    }

    /// Whether the body waits for its memory. Otherwise it is rejected when [#bodyBudget] has no room.
    boolean waitsForMemory() {
        return route().audience() == Audience.V3_USERS;
    }

    /// An empty claim that lasts at most until the response has been sent. Only the newest one may wait.
    RequestMemory.Claim newClaim(RequestMemory stage) {
        RequestMemory.Claim fresh = stage.claim(endPoint() instanceof StreamEndPoint part ? part.carrier() : this);
        Request.addCompletionListener(request, _ -> fresh.close());
        if (endPoint() instanceof StreamEndPoint stream) {
            stream.onStop(fresh::stopWaiting);
        }
        return fresh;
    }

    /// Asks for the heap of a complete body that waits for it.
    CompletableFuture<Optional<Shortage>> claimHeap(long bytes) {
        claim = newClaim(usage().v3Requests.heap());
        return claim.resize(bytes);
    }

    /// Continues on the connection's thread once a change of a claim has an outcome.
    void afterTurn(CompletableFuture<Optional<Shortage>> turn, Consumer<Optional<Shortage>> then) {
        if (turn.isDone()) {
            then.accept(turn.join());
        } else {
            lastTurn = turn;
            request.addIdleTimeoutListener(_ -> lastTurn.isDone());
            var _ = turn.thenAccept(outcome -> ClientConnector.runWhereServed(request, () -> then.accept(outcome)));
        }
    }

    EndPoint endPoint() {
        return request.getConnectionMetaData().getConnection().getEndPoint();
    }

    void reject(Shortage cause) {
        shortage = cause;
        reject(Rejection.of(cause));
    }

    /// Rejects a body that does not wait, because [#bodyBudget] lacks this many bytes.
    void rejectBody(long bytes) {
        Budget budget = bodyBudget();
        boolean temporary = bytes <= budget.most();
        shortage = new Shortage(temporary ? budget.refusal() : budget.excess(bytes), temporary);
        reject(Rejection.NO_ROOM);
    }

    private void serve() {
        port.serve(this, handler());
    }

    private void serveJson() {
        Nesting.Json json = Nesting.ofJson(body);
        if (json.isTooDeep()) {
            reject(Rejection.DEEP_JSON);
        } else if (claim != null) {
            afterTurn(
                    claim.resize(body.length + json.parsedBytes()),
                    outcome -> outcome.ifPresentOrElse(this::reject, this::serve));
        } else if (body.length <= RequestBody.SMALL_BYTES || hold(bodyBudget(), json.parsedBytes())) {
            serve();
        } else {
            rejectBody(body.length + json.parsedBytes());
        }
    }

    /// The budget that this request's body counts against.
    Budget bodyBudget() {
        Budget budget =
                switch (route().audience()) {
                    case KEY_USERS, ANYONE_IDENTIFIED ->
                        port.routes.gatekeeper.isAdmin(this) || handler().mayWrite(this)
                                ? usage().bodyBytes
                                : usage().unauthorizedBodyBytes;
                    case V3_USERS -> usage().v3BodyBytes;
                    case ANYONE, TOKEN_HOLDERS, UPSTREAM_USERS, SECRET_HOLDERS, ADMIN -> usage().bodyBytes;
                };
        return shareOf(budget);
    }

    /// A budget of the port as this request's connection may use it.
    Budget shareOf(Budget budget) {
        return PortUsage.sharesOf(request).of(budget);
    }

    /// Keeps the memory of a body until the response has been sent, or until [#dropBody].
    void keep(Reservation memory) {
        bodyMemory = memory;
        Request.addCompletionListener(request, _ -> memory.close());
    }

    /// Takes from a budget until the response has been sent; false if there is no room.
    boolean hold(Budget budget, long units) {
        if (!budget.enter(units)) {
            return false;
        }
        Request.addCompletionListener(request, _ -> budget.leave(units));
        return true;
    }

    // No route reads a form from the body of a GET, and a watch would hold it for any time.
    private boolean usesBody() {
        return switch (route().body().format()) {
            case IGNORED -> false;
            case JSON -> true;
            case FLAT -> !request.getMethod().equals("GET");
        };
    }

    /// Whether the caller is outside the audience of a restricted route, under the current permissions.
    public boolean isDenied() {
        if (route().audience() == Audience.SECRET_HOLDERS) {
            return !RequestCertificates.holdsSecret(endPoint());
        }
        return route().audience() == Audience.ADMIN && !port.routes.gatekeeper.isAdmin(this);
    }
}
