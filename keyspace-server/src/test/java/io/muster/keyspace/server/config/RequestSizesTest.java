package io.muster.keyspace.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestSizesTest {
    private static final int MB = 1 << 20;
    private static final long HEAP = 240 * MB;

    @Test
    void defaultsLetNoRequestExceedTheBudget() {
        var sizes = new RequestSizes(0, 0, HEAP);
        assertEquals(3 << 19, sizes.v3RequestBytes());
        assertEquals(15 * MB, sizes.singleBodyBytes());
        assertEquals(Optional.empty(), sizes.warning(true, true));
    }

    @Test
    void sizeThatFitsIsServedAlsoAsJson() {
        var sizes = new RequestSizes(20 * MB, 0, HEAP);
        assertEquals(20 * MB, sizes.v3RequestBytes());
        assertEquals(30 * MB, sizes.singleBodyBytes());
        assertEquals(Optional.empty(), sizes.warning(false, true));
        assertTrue(sizes.warning(true, true).orElseThrow().contains(": v2 requests above 15728640 bytes are"));
    }

    @Test
    void warningNamesTheEffectiveLimitAndAHeapThatSuffices() {
        var sizes = new RequestSizes(100 * MB, 0, HEAP);
        assertEquals(20 * MB, sizes.v3RequestBytes());
        assertEquals(
                "--max-request-bytes=104857600 is more than a heap of 240 MB can serve: v3 writes above 20971520 bytes"
                        + " are rejected; to accept that size, give every member a larger heap, with -Xmx1408m in"
                        + " MUSTER_JAVA_OPTS",
                sizes.warning(false, true).orElseThrow());
        assertEquals(Optional.empty(), new RequestSizes(100 * MB, 0, 1408L * MB / 9 * 8).warning(false, true));
    }

    @Test
    void givenBodyLimitStaysTheLimit() {
        var sizes = new RequestSizes(100 * MB, 4 * MB, HEAP);
        assertEquals(4 * MB, sizes.singleBodyBytes());
        assertTrue(sizes.warning(true, true).orElseThrow().endsWith("raise or remove --max-body-bytes"));
        assertEquals(100 * MB, new RequestSizes(100 * MB, 200 * MB, HEAP).v3RequestBytes());
    }

    @Test
    void sizeThatNoHeapServesIsReportedAtTheStart() throws Exception {
        ServerConfig config = ServerConfig.parse(List.of("--max-request-bytes=2000000000"), Map.of());
        assertTrue(config.v3().maxRequestBytes() <= 500 * MB);
        assertTrue(config.logging().warnings().toString().contains("no heap allows v3 writes above 524288000 bytes"));
    }
}
