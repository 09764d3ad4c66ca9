package io.muster.client;

import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import java.io.IOException;

/// Sends a request to one endpoint. A transport owns connections, credentials, timeouts and error texts.
///
/// @param <T> the type of an endpoint
/// @param <E> the exception that aborts a request without failover
public interface Transport<T, E extends Exception> {
    /// Sends the request once.
    ///
    /// @param deadline the deadline passed to [Failover#ask]
    /// @throws MemberUnreachable when the request was certainly not applied
    /// @throws IOException with a message for users, when the outcome is unknown
    HttpResponse send(T endpoint, HttpRequest request, Deadline deadline) throws IOException, E;

    /// The message for a 5xx response.
    default String serverError(T endpoint, int status) {
        return endpoint + " answered " + status;
    }

    /// Called when the preferred endpoint fails, once for all concurrent requests.
    default void abandoned(T endpoint, String reason) {}
}
