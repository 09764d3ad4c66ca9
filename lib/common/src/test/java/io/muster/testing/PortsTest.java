package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void portsAreUniqueAndLieInLeasedBlocks() {
        Set<Integer> seen = new HashSet<>();
        for (int i = 0; i < 40; i++) {
            int first = Ports.free(7);
            for (int port = first; port < first + 7; port++) {
                assertTrue(seen.add(port), "returned twice: " + port);
                assertTrue(Ports.isFree(port), "in use: " + port);
                assertFalse(Ports.isFree(port - port % 100), "block not leased: " + port);
            }
        }
    }

    @Test
    void rejectsMoreThanOneBlock() {
        assertThrows(IllegalArgumentException.class, () -> Ports.free(100));
    }
}
