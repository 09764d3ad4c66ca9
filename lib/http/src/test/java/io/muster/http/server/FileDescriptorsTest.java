package io.muster.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class FileDescriptorsTest {
    @Test
    void aLowLimitReducesConnectionsAndSelectors() {
        FileDescriptors descriptors = new FileDescriptors(1024);

        assertEquals(509, descriptors.clientConnections(128));
        assertEquals(408, descriptors.proxyConnections());
        assertEquals(8, descriptors.unknownPeers());
        assertEquals(25, descriptors.sideConnections());
        assertEquals(1, descriptors.selectors(4, 32));
    }

    @Test
    void theLimitOfTheSystemdUnitsKeepsTheDefaults() {
        FileDescriptors descriptors = new FileDescriptors(40_000);

        assertTrue(descriptors.clientConnections(1024) >= ClientLimits.DEFAULT.connections());
        assertEquals(16, descriptors.unknownPeers());
        assertEquals(100, descriptors.sideConnections());
        assertEquals(-1, descriptors.selectors(4, 32));
    }
}
