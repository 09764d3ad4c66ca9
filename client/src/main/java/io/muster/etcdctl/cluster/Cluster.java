package io.muster.etcdctl.cluster;

import io.muster.etcdctl.http.Deadline;
import io.muster.etcdctl.http.HttpExchange;
import io.muster.etcdctl.http.HttpResponse;
import io.muster.keyspace.server.process.Reason;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The members of the cluster, and the transport to them.
///
/// A read is retried at the next member until one answers. A change is retried only if no member can have
/// received it, or if a second one does no harm. After other changes without an answer the outcome is unknown, and
/// only the user may repeat them. Any thread may ask.
public final class Cluster {
    private static final int REDIRECTS_MAX = 10;

    private final Dialer dialer;
    private final Duration totalTimeout;
    private final @Nullable Credentials credentials;
    private final Trace trace;
    private volatile List<Endpoint> endpoints;
    private volatile int first;

    /// An observer of each request before it is sent.
    public interface Trace {
        Trace NONE = (request, endpoint) -> {};

        void sending(HttpRequest request, Endpoint endpoint);
    }

    public Cluster(
            List<Endpoint> endpoints,
            Dialer dialer,
            Duration totalTimeout,
            @Nullable Credentials credentials,
            Trace trace) {
        this.endpoints = List.copyOf(endpoints);
        this.dialer = dialer;
        this.totalTimeout = totalTimeout;
        this.credentials = credentials;
        this.trace = trace;
    }

    /// The endpoints, as given or learned.
    public String list(String separator) {
        StringJoiner urls = new StringJoiner(separator);
        for (Endpoint endpoint : endpoints) {
            urls.add(endpoint.url());
        }
        return urls.toString();
    }

    /// Uses the endpoints that a member reported. The member that has just answered stays the first choice if it
    /// is among them.
    public void replaceEndpoints(List<Endpoint> learned) {
        String proven = endpoints.get(first).url();
        endpoints = List.copyOf(learned);
        first = 0;
        for (int i = 0; i < endpoints.size(); i++) {
            if (endpoints.get(i).url().equals(proven)) {
                first = i;
            }
        }
    }

    /// The first answer of any member, whatever its content.
    public HttpResponse ask(HttpRequest request) throws ClusterUnavailable, CommandFailure {
        Deadline allBefore = request.longPoll() ? Deadline.NONE : Deadline.in(totalTimeout);
        List<String> attempts = new ArrayList<>();
        int begin = first;
        for (int i = 0; i < endpoints.size(); i++) {
            int at = (begin + i) % endpoints.size();
            Endpoint endpoint = endpoints.get(at);
            try {
                HttpResponse reply = follow(endpoint, request, allBefore);
                // Status 501 is no fault of this member: no member supports the request.
                if (reply.status() / 100 != 5 || reply.status() == 501) {
                    first = at;
                    return reply;
                }
                attempts.add(serverFault(endpoint, reply.status()));
            } catch (MemberUnreachable e) {
                attempts.add(String.valueOf(e.getMessage()));
                continue;
            } catch (SocketTimeoutException e) {
                attempts.add("client: endpoint " + endpoint.url() + " exceeded header timeout");
            } catch (IOException e) {
                attempts.add("client: endpoint " + endpoint.url() + ": " + Reason.of(e));
            }
            if (!request.repeatable()) {
                throw new ClusterUnavailable(attempts, true);
            }
            if (allBefore.hasPassed()) {
                break;
            }
        }
        throw new ClusterUnavailable(attempts, false);
    }

    /// The answer of one member, without following redirects.
    public HttpResponse askOne(Endpoint endpoint, HttpRequest request) throws IOException, CommandFailure {
        return send(endpoint, request, Deadline.in(totalTimeout));
    }

    // A member of 0.4 redirects a change to the leader, and has not applied it.
    private HttpResponse follow(Endpoint endpoint, HttpRequest request, Deadline allBefore)
            throws IOException, CommandFailure {
        Endpoint target = endpoint;
        HttpRequest asked = request;
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            trace.sending(asked, target);
            HttpResponse reply = send(target, asked, allBefore);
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

    private HttpResponse send(Endpoint endpoint, HttpRequest request, Deadline allBefore)
            throws IOException, CommandFailure {
        try (HttpExchange exchange = new HttpExchange(dialer.dial(endpoint, allBefore))) {
            Deadline headBefore = request.longPoll() ? Deadline.NONE : Deadline.in(dialer.timeout());
            return exchange.run(request.message(endpoint, credentials), headBefore, allBefore);
        }
    }

    private static String serverFault(Endpoint endpoint, int status) {
        return switch (status) {
            case 500, 503 -> "client: etcd member " + endpoint.url() + " has no leader";
            default -> "client: etcd member " + endpoint.url() + " returns server error [" + status + "]";
        };
    }
}
