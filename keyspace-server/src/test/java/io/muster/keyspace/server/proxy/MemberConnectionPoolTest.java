package io.muster.keyspace.server.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.eclipse.jetty.client.HttpClient;
import org.junit.jupiter.api.Test;

class MemberConnectionPoolTest {
    @Test
    void aNewConnectionReplacesOnlyAnIdleOneOfAnotherMember() throws Exception {
        HttpClient http = new HttpClient();
        http.getHttpClientTransport().setConnectionPoolFactory(MemberConnectionPool::new);
        http.start();
        try (ServerSocket first = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            MemberConnectionPool previous = pool(http, first);
            previous.preCreateConnections(2).get();
            var inUse = previous.acquire(false);

            pool(http, second).tryCreate(true);
            pool(http, second).tryCreate(true);

            assertEquals(1, previous.getConnectionCount());
            assertFalse(inUse.isClosed());
        } finally {
            http.stop();
        }
    }

    private static MemberConnectionPool pool(HttpClient http, ServerSocket member) {
        var request = http.newRequest("127.0.0.1", member.getLocalPort());
        return (MemberConnectionPool) http.resolveDestination(request).getConnectionPool();
    }
}
