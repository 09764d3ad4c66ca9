package io.muster.keyspace.server.peer;

import io.muster.keyspace.server.web.Gatekeeper;
import io.muster.keyspace.server.web.Routes;

/// Additional HTTP routes of the peer port, with the access control that they need.
public interface PeerApi extends Gatekeeper, AutoCloseable {

    void addTo(Routes routes);

    @Override
    void close();
}
