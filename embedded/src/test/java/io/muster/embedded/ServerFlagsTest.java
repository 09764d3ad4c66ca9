package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.ClusterDirectory.Seat;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ServerFlagsTest {
    @Test
    void membersShareTheFileDescriptors() throws IOException {
        try (ClusterDirectory directory = new ClusterDirectory(null)) {
            List<Seat> seats = directory.reserve(3, "http");
            int share = connections(seats, 12_000);
            assertTrue(share > 1000 && share < 2000, "connections: " + share);
            assertEquals(16, connections(seats, 256));
            assertEquals(20_000, connections(seats, Long.MAX_VALUE));
            assertEquals(300, connections(seats, 256, "--max-connections=300"));
            assertEquals(share, connections(seats, 12_000, "--max-connections=0"));
            assertEquals(share, connections(seats, 12_000, "--max-connections=00"));
            assertEquals(share, connections(seats, 12_000, "--compat=0.4"));
        }
    }

    @Test
    void acceptsTheOneCurrentFlagWithCapitals() {
        assertEquals(
                Map.of("experimental-gRPC-addr", "127.0.0.1:2378"),
                ServerFlags.parse("--experimental-gRPC-addr=127.0.0.1:2378").values());
    }

    private static int connections(List<Seat> seats, long descriptors, String... flags) {
        return ServerFlags.parse(flags)
                .config(seats.getFirst(), seats, descriptors)
                .clients()
                .limits()
                .connections();
    }
}
