package io.muster.client;

import io.muster.client.socket.Connection;
import io.muster.client.socket.HttpExchange;
import io.muster.client.socket.HttpResponse;
import io.muster.common.flags.Durations;
import io.muster.common.net.Deadline;
import io.muster.common.net.TcpDialer;
import io.muster.common.net.UnixSocket;
import io.muster.common.os.Reason;
import io.muster.common.tls.TlsAdvice;
import io.muster.common.tls.TlsRefusal;
import io.muster.common.tls.UnusableTls;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The v2 client of command-line programs: [Failover] over plain sockets, one for each request. Thread-safe.
public final class Cluster implements Transport<Endpoint, CommandFailure> {
    private static final int REDIRECTS_MAX = 10;

    private final Duration timeout;
    private final TlsOptions tls;
    private final Duration totalTimeout;
    private final @Nullable Credentials credentials;
    private final Trace trace;
    private boolean racing;
    private String token = "";
    private volatile Failover<Endpoint, CommandFailure> failover;
    private @Nullable TlsContexts contexts;

    /// An observer of each request before it is sent.
    public interface Trace {
        Trace NONE = (request, endpoint) -> {};

        void sending(HttpRequest request, Endpoint endpoint);
    }

    /// @param timeout for connecting to one member, and again for its response headers
    public Cluster(
            List<Endpoint> endpoints,
            Duration timeout,
            TlsOptions tls,
            Duration totalTimeout,
            @Nullable Credentials credentials,
            Trace trace) {
        this.timeout = timeout;
        this.tls = tls;
        this.totalTimeout = totalTimeout;
        this.credentials = credentials;
        this.trace = trace;
        this.failover = new Failover<>(endpoints, 0, this);
    }

    /// The same client with timeouts of at least this length. It starts at the endpoint that responded last.
    public Cluster waitingAtLeast(Duration time) {
        return copy(
                timeout.compareTo(time) > 0 ? timeout : time,
                totalTimeout.compareTo(time) > 0 ? totalTimeout : time,
                racing);
    }

    /// The same client, which gives every response the total timeout. So that an endpoint that hangs costs no time, an
    /// idempotent request also goes to the other endpoints after a short delay.
    public Cluster racing() {
        return copy(timeout, totalTimeout, true);
    }

    /// The same client, which sends a v3 token unless it has credentials.
    ///
    /// @param value empty for none
    public Cluster withToken(String value) {
        Cluster copy = copy(timeout, totalTimeout, racing);
        copy.token = value;
        return copy;
    }

    /// Starts the next request at the endpoint with this URL, if there is one.
    public void prefer(String url) {
        Failover<Endpoint, CommandFailure> own = failover;
        for (int i = 0; i < own.endpoints().size(); i++) {
            if (own.endpoints().get(i).url().equals(url)) {
                own.prefer(i);
            }
        }
    }

    private Cluster copy(Duration perEndpoint, Duration total, boolean races) {
        Cluster copy = new Cluster(endpoints(), perEndpoint, tls, total, credentials, trace);
        Failover<Endpoint, CommandFailure> own = failover;
        copy.failover = new Failover<>(own.endpoints(), own.preferredIndex(), copy);
        copy.racing = races;
        copy.token = token;
        return copy;
    }

    private boolean isRaced(HttpRequest request) {
        return racing && request.idempotent() && !request.longPoll();
    }

    public List<Endpoint> endpoints() {
        return failover.endpoints();
    }

    /// The endpoints, as given or learned.
    public String list(String separator) {
        StringJoiner urls = new StringJoiner(separator);
        for (Endpoint endpoint : failover.endpoints()) {
            urls.add(endpoint.url());
        }
        return urls.toString();
    }

    /// The endpoint that responded last.
    public Endpoint preferred() {
        return failover.preferred();
    }

    /// Uses the endpoints that a member reported. The member that has just answered stays the first choice if it
    /// is among them.
    public void replaceEndpoints(List<Endpoint> learned) {
        // A cluster that is adopting a secret serves https before it advertises it.
        boolean usable = false;
        for (Endpoint endpoint : learned) {
            usable |= tls.objection(endpoint).isEmpty();
        }
        if (!usable) {
            return;
        }
        String proven = failover.preferred().url();
        int first = learned.size() - 1;
        while (first > 0 && !learned.get(first).url().equals(proven)) {
            first--;
        }
        failover = new Failover<>(learned, first, this);
    }

    /// The first answer of any member, whatever its content.
    public HttpResponse ask(HttpRequest request) throws ClusterUnavailable, CommandFailure {
        Deadline end = request.longPoll() ? Deadline.NONE : deadline(totalTimeout, request);
        return isRaced(request) && endpoints().size() > 1
                ? new Race(failover, this, request, end).run()
                : failover.ask(request, end);
    }

    /// Like [#ask], without a time limit, for a body of any size. With status 200, the body goes to a stream.
    ///
    /// @param target provides an empty stream for each attempt; its own failures must be unchecked, because an
    ///     `IOException` counts as a failure of the member
    public HttpResponse download(String path, Supplier<OutputStream> target) throws ClusterUnavailable, CommandFailure {
        Transport<Endpoint, CommandFailure> transport = new Transport<>() {
            @Override
            public HttpResponse send(Endpoint endpoint, HttpRequest request, Deadline deadline)
                    throws IOException, CommandFailure {
                return Cluster.this.send(endpoint, request, deadline, target.get());
            }

            @Override
            public String serverError(Endpoint endpoint, int status) {
                return Cluster.this.serverError(endpoint, status);
            }
        };
        List<Endpoint> endpoints = failover.endpoints();
        return new Failover<>(endpoints, Math.max(0, endpoints.indexOf(failover.preferred())), transport)
                .ask(HttpRequest.hold(path), Deadline.NONE);
    }

    /// The answer of one member, without following redirects.
    public HttpResponse askOne(Endpoint endpoint, HttpRequest request) throws IOException, CommandFailure {
        return exchange(endpoint, request, Deadline.in(totalTimeout), null);
    }

    @Override
    public HttpResponse send(Endpoint endpoint, HttpRequest request, Deadline deadline)
            throws IOException, CommandFailure {
        return send(endpoint, request, deadline, null);
    }

    private HttpResponse send(
            Endpoint endpoint, HttpRequest request, Deadline deadline, @Nullable OutputStream download)
            throws IOException, CommandFailure {
        try {
            return follow(endpoint, request, deadline, download);
        } catch (MemberUnreachable e) {
            throw e;
        } catch (IOException e) {
            String reason = e instanceof SocketTimeoutException ? " exceeded header timeout" : ": " + Reason.of(e);
            throw new IOException("client: endpoint " + endpoint.url() + reason, e);
        }
    }

    // A member of 0.4 redirects a change to the leader, and has not applied it.
    private HttpResponse follow(
            Endpoint endpoint, HttpRequest request, Deadline allBefore, @Nullable OutputStream download)
            throws IOException, CommandFailure {
        Endpoint target = endpoint;
        HttpRequest asked = request;
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            trace.sending(asked, target);
            HttpResponse reply = exchange(target, asked, allBefore, download);
            String location = reply.header("location");
            if (reply.status() / 100 != 3 || location.isEmpty()) {
                return reply;
            }
            int path = location.startsWith("/") ? 0 : location.indexOf('/', location.indexOf("://") + 3);
            if (path > 0) {
                try {
                    target = Endpoint.parse(location.substring(0, path));
                } catch (IllegalArgumentException e) {
                    throw new IOException("bad redirect: " + e.getMessage(), e);
                }
            }
            asked = asked.to(location.substring(Math.max(path, 0)));
        }
        throw new IOException("too many redirects");
    }

    private HttpResponse exchange(
            Endpoint endpoint, HttpRequest request, Deadline allBefore, @Nullable OutputStream download)
            throws IOException, CommandFailure {
        try (HttpExchange exchange = new HttpExchange(dial(endpoint, request, allBefore))) {
            if (download != null) {
                exchange.downloadTo(download);
            }
            Deadline headBefore =
                    request.longPoll() ? Deadline.NONE : deadline(racing ? totalTimeout : timeout, request);
            String authorization = credentials == null ? token : credentials.header();
            byte[] bytes = request.bytes(endpoint.authority(), endpoint.path(), "muster-etcdctl", authorization);
            return exchange.run(endpoint.authority(), bytes, headBefore, allBefore);
        } catch (SSLHandshakeException e) {
            // In TLS 1.3, a server rejects the certificate after the client has finished its handshake.
            throw new MemberUnreachable(
                    "client: endpoint " + endpoint.url() + ": " + contexts().explain(Reason.of(e), e), e);
        } catch (EOFException | SocketException e) {
            throw endpoint.secure() ? new IOException(contexts().explain(Reason.of(e), e), e) : e;
        }
    }

    // Sending, replicating and fsyncing a large value takes time: about 4 s are added per MiB.
    private static Deadline deadline(Duration timeout, HttpRequest request) {
        Duration extended = timeout.plusMillis(request.body().length() / 256);
        return Deadline.in(extended.compareTo(Durations.GO_MAX) < 0 ? extended : timeout);
    }

    /// What to tell the user if TLS caused a failure of [#askOne].
    public Optional<TlsAdvice> tlsAdvice(IOException failure) {
        boolean hasSecret = tls.secret() != null;
        return TlsRefusal.of(failure).map(cause -> TlsAdvice.of(cause, Reason.of(failure), hasSecret, "this machine"));
    }

    private Connection dial(Endpoint endpoint, HttpRequest request, Deadline deadline)
            throws MemberUnreachable, CommandFailure {
        // Also for URLs from a member list or a redirect.
        if (!tls.objection(endpoint).isEmpty()) {
            throw new MemberUnreachable(tls.objection(endpoint));
        }
        // Reading files must not use up the member's time.
        SSLSocketFactory secure = endpoint.secure() ? secureSockets() : null;
        // Endpoints that are tried in turn must leave time for the next.
        boolean mayWait = isRaced(request) || (racing && endpoints().size() == 1);
        Deadline limit = Deadline.in(mayWait ? totalTimeout : timeout).earlier(deadline);
        try {

            return Connection.of(
                    Endpoint.isSocket(endpoint.url())
                            ? UnixSocket.dial(Endpoint.socketFile(endpoint.url()), endpoint.host(), secure, limit)
                            : TcpDialer.dial(endpoint.host(), endpoint.port(), secure, limit));
        } catch (IOException e) {
            throw new MemberUnreachable(contexts().explain(String.valueOf(e.getMessage()), e), e);
        }
    }

    private SSLSocketFactory secureSockets() throws MemberUnreachable, CommandFailure {
        try {
            return contexts().current().getSocketFactory();
        } catch (UnusableTls e) {
            // The machine's files appear when its server starts, so callers that wait for a member wait for them too.
            if (tls.local() != null) {
                throw new MemberUnreachable(e.line());
            }
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, e.line());
        }
    }

    private synchronized TlsContexts contexts() {
        if (contexts == null) {
            contexts = new TlsContexts(tls);
        }
        return contexts;
    }

    @Override
    public String serverError(Endpoint endpoint, int status) {
        return switch (status) {
            case 500, 503 -> "client: etcd member " + endpoint.url() + " has no leader";
            default -> "client: etcd member " + endpoint.url() + " returns server error [" + status + "]";
        };
    }
}
