package io.muster.member.peer;

import io.muster.http.server.Gatekeeper;
import io.muster.http.server.Routes;

/// Additional HTTP routes of the peer port, with the access control that they need.
public interface PeerApi extends Gatekeeper, AutoCloseable {

    void addTo(Routes routes);

    @Override
    void close();
}
