package io.muster.http.server;

/// What serves a route. It runs on the connection's thread and must not block.
public interface RouteHandler {

    /// Responds to an admitted request, whose body has arrived.
    void serve(Exchange exchange);

    /// Whether a caller other than the administrator may write what the request names. Asked before a large body is
    /// read, only to choose its budget; [#serve] must still check the permission.
    default boolean mayWrite(Exchange exchange) {
        return false;
    }

    /// Responds to a rejected request. By default, in the format of the port.
    default void reject(Rejection rejection, Exchange exchange) {
        exchange.port().reject(rejection, exchange);
    }
}
