package io.muster.fleetd.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.eclipse.jetty.server.Server;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlowClientsTest {
    @ParameterizedTest
    @CsvSource({"3, 30000", "120, 120000"})
    void theIdleTimeoutIsAtLeastTheClientTimeout(int seconds, long idleMillis) {
        Server server = new Server(0);
        SlowClients clients = new SlowClients(server);
        clients.timeout(Duration.ofSeconds(seconds));
        clients.extendIdleTimeouts();
        assertEquals(idleMillis, server.getConnectors()[0].getIdleTimeout());
    }
}
