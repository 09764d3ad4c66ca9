package io.muster.client;

import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import io.muster.common.net.Disconnects;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The failover of every v2 client. Thread-safe.
///
/// A request starts at the endpoint that responded last and tries each endpoint at most once. It moves on if it
/// is idempotent or was certainly not applied. Otherwise its outcome is unknown, and only the caller may repeat it.
public final class Failover<T, E extends Exception> {
    private final List<T> endpoints;
    private final Transport<T, E> transport;
    private final AtomicInteger preferred;

    /// @param first the index of the endpoint to try first
    public Failover(List<T> endpoints, int first, Transport<T, E> transport) {
        this.endpoints = List.copyOf(endpoints);
        this.transport = transport;
        this.preferred = new AtomicInteger(first);
    }

    List<T> endpoints() {
        return endpoints;
    }

    int preferredIndex() {
        return preferred.get();
    }

    void prefer(int index) {
        preferred.set(index);
    }

    /// The endpoint at which the next request starts.
    public T preferred() {
        return endpoints.get(preferred.get());
    }

    /// The first response that is not a server error, or a 501 from the last endpoint.
    public HttpResponse ask(HttpRequest request, Deadline deadline) throws ClusterUnavailable, E {
        List<String> attempts = new ArrayList<>();
        HttpResponse response = null;
        boolean cutOff = false;
        int first = preferred.get();
        for (int i = 0; i < endpoints.size(); i++) {
            int at = (first + i) % endpoints.size();
            T endpoint = endpoints.get(at);
            boolean sent = true;
            try {
                response = transport.send(endpoint, request, deadline);
                // Status 501 means not applied. Another endpoint may accept what a read-only proxy rejects.
                sent = response.status() != 501;
                if (response.status() < 500 || (!sent && i == endpoints.size() - 1)) {
                    preferred.set(at);
                    return response;
                }
                response.stream().close();
                attempts.add(transport.serverError(endpoint, response.status()));
            } catch (IOException e) {
                response = null;
                sent = !(e instanceof MemberUnreachable);
                cutOff |= Disconnects.caused(e) || e.getCause() instanceof ProtocolException;
                attempts.add(String.valueOf(e.getMessage()));
            }
            if (preferred.compareAndSet(at, (at + 1) % endpoints.size())) {
                transport.abandoned(endpoint, attempts.getLast());
            }
            if (sent && !request.idempotent()) {
                throw new ClusterUnavailable(attempts, true, cutOff, response);
            }
            if (sent && deadline.hasPassed()) {
                break;
            }
        }
        throw new ClusterUnavailable(attempts, false, cutOff, response);
    }
}
