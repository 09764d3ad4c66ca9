package io.muster.keyspace.server.proxy;

import org.eclipse.jetty.client.Connection;
import org.eclipse.jetty.client.Destination;
import org.eclipse.jetty.client.DuplexConnectionPool;

/// The connections to one member. A new one replaces an idle connection to another member, so that a change of the
/// preferred member takes no more file descriptors.
final class MemberConnectionPool extends DuplexConnectionPool {
    private final Destination member;

    MemberConnectionPool(Destination member) {
        super(member, member.getHttpClient().getMaxConnectionsPerDestination());
        this.member = member;
    }

    @Override
    protected void tryCreate(boolean create) {
        for (Destination other : member.getHttpClient().getDestinations()) {
            if (!other.equals(member) && other.getConnectionPool() instanceof MemberConnectionPool pool) {
                // Activated first, so that no request gets it.
                Connection idle = pool.activate();
                if (idle != null) {
                    idle.close();
                    break;
                }
            }
        }
        super.tryCreate(create);
    }
}
