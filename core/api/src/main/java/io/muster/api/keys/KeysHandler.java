package io.muster.api.keys;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.api.Dialect;
import io.muster.api.clients.RequestTrail;
import io.muster.common.admission.Budget;
import io.muster.consensus.RaftStatus;
import io.muster.http.server.ClientConnector;
import io.muster.http.server.Exchange;
import io.muster.http.server.FormBody;
import io.muster.http.server.PlainText;
import io.muster.http.server.PortUsage;
import io.muster.http.server.Rejection;
import io.muster.http.server.RequestTarget;
import io.muster.http.server.Routes;
import io.muster.keyspace.Command;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.Keyspace;
import io.muster.keyspace.Node;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.traffic.audit.KeyUse;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Serves single keys of a keyspace as `/v2/keys` does: reads, writes and watches, to the byte.
///
/// Which path means which key is the caller's affair, so that others can serve a part of the tree under paths of their
/// own. Every method may be called from any thread. Source: `api.md` of etcd 2.3.
public final class KeysHandler implements AutoCloseable {
    private static final Failure UNAUTHORIZED = new Failure(ErrorCode.UNAUTHORIZED, "Insufficient credentials", 0);
    private static final int SHORT_CHARS = 8 << 10;
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "PUT", "POST", "DELETE");

    private final Keyspace keyspace;
    private final ResponseWriter answers;
    private final Supplier<Dialect> syntax;
    private final PortUsage usage;
    private final KeyRequestMeters meters;
    private final CompletableFuture<Throwable> fanoutFault = new CompletableFuture<>();
    private final EventFanout fanout;

    /// @param raft what the Raft headers tell, asked once per answer
    /// @param meters told how requests went, under etcd's names
    /// @param usage of the port that this serves
    public KeysHandler(
            Keyspace keyspace,
            long clusterId,
            Supplier<RaftStatus> raft,
            Supplier<Dialect> syntax,
            PortUsage usage,
            MeterRegistry meters) {
        this.usage = usage;
        this.keyspace = keyspace;
        this.syntax = syntax;
        this.answers = new ResponseWriter(
                clusterId, raft, syntax, usage, new HeldValues(keyspace, usage.responseBytes.most(), System::nanoTime));
        this.meters = new KeyRequestMeters(meters);
        this.fanout = EventFanout.start(syntax, fanoutFault);
    }

    /// Decides what a client may do. No method may block.
    public interface Gate {
        /// The request to serve in place of the client's: the same, a narrower request, or a refusal.
        KeyRequest admit(KeyRequest asked);

        /// Whether an admitted watch may get an event at present. Otherwise the watch ends.
        default boolean delivers(WatchRequest watch, Key changed) {
            return true;
        }
    }

    /// Answers a request for one key, now or when it can be answered.
    public void serve(Key key, Exchange exchange) {
        serveWritingTo(keyspace, key, exchange);
    }

    /// Answers a request for one key, and submits a write through the sender's own view of the keyspace.
    public void serveWritingTo(Keyspace writes, Key key, Exchange exchange) {
        serve(writes, key, asked -> asked, exchange);
    }

    /// The same with a gate.
    public void serve(Keyspace writes, Key key, Gate gate, Exchange exchange) {
        Request request = exchange.request();
        if (METHODS.contains(request.getMethod())) {
            answer(
                    writes,
                    key,
                    gate,
                    form(request, exchange.body()),
                    request,
                    exchange.response(),
                    exchange.callback());
        } else {
            Routes.refuseMethod(exchange, "HEAD,GET,PUT,POST,DELETE");
        }
    }

    /// Responds to a request that was not admitted, in etcd's format where etcd has one.
    public void reject(Rejection rejection, Key key, Exchange exchange) {
        Response response = exchange.response();
        Callback callback = exchange.callback();
        String reason = exchange.explain(rejection);
        switch (rejection) {
            case TOO_LARGE -> PlainText.send(413, reason + "; see --max-request-bytes\n", response, callback);
            case NO_ROOM -> PlainText.send(503, reason + "\n", response, callback);
            case BROKEN, DEEP_JSON ->
                answers.outcome(new Failure(ErrorCode.INVALID_FORM, reason, 0), response, callback);
            // The key is too deep as well, and that error names its levels.
            case DEEP_PATH ->
                answer(keyspace, key, KeysHandler::refuse, FormBody.NONE, exchange.request(), response, callback);
        }
    }

    public void respond(Outcome outcome, Exchange exchange) {
        answers.outcome(outcome, exchange.response(), exchange.callback());
    }

    /// Ends the fan-out of events; watches that are still open hear nothing more.
    /// Completes with the exception that ends a thread which delivers events.
    public CompletableFuture<Throwable> fanoutFault() {
        return fanoutFault;
    }

    @Override
    public void close() {
        fanout.close();
    }

    private static KeyRequest refuse(KeyRequest asked) {
        return asked instanceof KeyRequest.Refused ? asked : new KeyRequest.Refused(UNAUTHORIZED);
    }

    private static FormBody form(Request request, byte[] body) {
        String method = request.getMethod();
        boolean counts = method.equals("PUT") || method.equals("POST");
        return counts ? FormBody.of(request.getHeaders().get(HttpHeader.CONTENT_TYPE), body) : FormBody.NONE;
    }

    private void answer(
            Keyspace writes, Key key, Gate gate, FormBody body, Request request, Response response, Callback callback) {
        Dialect dialect = syntax.get();
        Form form = Form.of(body, RequestTarget.of(request).query(), dialect);
        String method = request.getMethod();
        KeyRequest asked = KeyRequestReader.read(dialect, method, key, form);
        RequestTrail trail = RequestTrail.of(request);
        describe(asked, key, trail);
        switch (gate.admit(asked)) {
            case KeyRequest.Refused refused ->
                answers.outcome(
                        asked instanceof KeyRequest.Refused
                                ? dialect.refusal(refused.failure(), keyspace.index())
                                : refused.failure(),
                        response,
                        callback);
            case KeyRequest.Fetch fetch -> {
                var received = meters.received(method, asked);
                fetch(fetch.read(), received, request, response, callback);
            }
            case KeyRequest.Write write -> {
                var received = meters.received(method, asked);
                Budget pending = PortUsage.sharesOf(request).of(usage.pendingWrites);
                if (!pending.enter()) {
                    received.refused();
                    usage.pendingWrites.refuse(response, callback);
                    return;
                }
                ResponseWriter.Answer answer = write.quiet() ? answers::quietOutcome : answers::outcome;
                CompletableFuture<Outcome> outcome = trail.submit(writes, write.command());
                var _ = outcome.whenComplete((_, _) -> pending.leave());
                answerWith(outcome, answer, received, request, response, callback);
            }
            case KeyRequest.Follow follow -> {
                var received = meters.received(method, asked);
                answerWatch(follow.follow(), gate, received, request, response, callback);
            }
        }
    }

    private static void describe(KeyRequest asked, Key key, RequestTrail trail) {
        switch (asked) {
            case KeyRequest.Fetch fetch ->
                trail.concerns(KeyUse.READ, key, fetch.read().recursive());
            case KeyRequest.Follow follow -> {
                trail.concerns(KeyUse.READ, key, follow.follow().recursive());
                trail.detail("wait", "true");
            }
            case KeyRequest.Write write
            when write.command() instanceof Command.Delete delete ->
                trail.concerns(KeyUse.DELETE, key, delete.recursive());
            case KeyRequest.Write _, KeyRequest.Refused _ -> {}
        }
    }

    // What is below a directory may be a lot: it is gathered where nobody else waits for it.
    private void fetch(
            Read read, KeyRequestMeters.Received received, Request request, Response response, Callback callback) {
        Runnable task = () -> answerWith(keyspace.get(read), answers::outcome, received, request, response, callback);
        if (read.recursive()) {
            request.getComponents().getExecutor().execute(task);
        } else {
            task.run();
        }
    }

    private static void answerWith(
            CompletableFuture<Outcome> future,
            ResponseWriter.Answer answer,
            KeyRequestMeters.Received received,
            Request request,
            Response response,
            Callback callback) {
        boolean atOnce = future.isDone();
        var _ = future.whenComplete((outcome, fault) -> {
            if (fault != null) {
                received.broken();
                callback.failed(fault);
                return;
            }
            received.answered(outcome);
            if (!isShort(outcome)) {
                request.getComponents().getExecutor().execute(() -> answer.write(outcome, response, callback));
            } else if (atOnce) {
                answer.write(outcome, response, callback);
            } else {
                ClientConnector.runWhereServed(request, () -> answer.write(outcome, response, callback));
            }
        });
    }

    // A short answer is written by the thread that serves the connection: waking another would cost more. A long one
    // would hold up everybody else there.
    private static boolean isShort(Outcome outcome) {
        return switch (outcome) {
            case Failure _ -> true;
            case Event event -> isShort(event.node()) && (event.prevNode() == null || isShort(event.prevNode()));
        };
    }

    private static boolean isShort(Node node) {
        return node.nodes().isEmpty() && (node.value() == null || node.value().length() <= SHORT_CHARS);
    }

    private void answerWatch(
            WatchRequest follow,
            Gate gate,
            KeyRequestMeters.Received received,
            Request request,
            Response response,
            Callback callback) {
        Budget watches = PortUsage.sharesOf(request).of(usage.watches);
        if (!watches.enter()) {
            received.refused();
            usage.watches.refuse(response, callback);
            return;
        }
        WatchResponse held = new WatchResponse(
                request,
                response,
                callback,
                fanout.lane(),
                follow.stream(),
                changed -> gate.delivers(follow, changed),
                usage);
        switch (keyspace.watch(follow, held)) {
            case Watch.Refused refused -> {
                watches.leave();
                received.answered(refused.failure());
                answers.outcome(refused.failure(), response, callback);
            }
            case Watch.Answered answered -> {
                answers.watchHead(response, answered.startIndex());
                held.answer(answered.event());
            }
            case Watch.Begun begun -> {
                RequestTrail.of(request).watching(begun.startIndex());
                answers.watchHead(response, begun.startIndex());
                held.begin(begun);
            }
        }
    }
}
