package io.muster.keyspace.server.web;

/// What serves a route. It runs on the connection's thread and must not block.
public interface RouteHandler {

    /// Responds to an admitted request, whose body has arrived.
    void serve(Exchange exchange);

    /// Responds to a rejected request. By default, in the format of the port.
    default void reject(Rejection rejection, Exchange exchange) {
        exchange.port().reject(rejection, exchange);
    }
}
