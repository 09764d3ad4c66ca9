package io.muster.bench.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RowTest {
    private static final Row MEMORY = Row.lower("memory", "RSS of an idle member, MB");
    private static final Row RESTART = Row.lower("restart", "restart of three members after 300,000 writes, s");
    private static final Row CATCH_UP = Row.lower("catch-up", "catch-up of a member after downtime, s");
    private static final Row TLS_CONNECTIONS = Row.higher("tls-connections", "new TLS connections/s");
    private static final Row TLS_READS = Row.lower("tls-reads", "p99 read latency with TLS, ms");
    private static final Row WRITES_1 = Row.higher("writes-1", "writes/s, 1 client");
    private static final Row WRITES_16 = Row.higher("writes-16", "writes/s, 16 clients");
    private static final List<Row> KNOWN =
            List.of(MEMORY, RESTART, CATCH_UP, TLS_CONNECTIONS, TLS_READS, WRITES_1, WRITES_16);

    @Test
    void aRatioAboveOneMeansThatOursIsBetter() {
        assertEquals(2, WRITES_1.ratio(2000, 1000), "twice the writes");
        assertEquals(2, RESTART.ratio(1, 2), "half the time");
        assertEquals(0.5, MEMORY.ratio(80, 40), "twice the memory");
    }

    @Test
    void rowsAreNamedAloneOrByTheirFirstWord() {
        assertEquals(Set.of(CATCH_UP, WRITES_16), Row.named(List.of("catch-up", "writes-16"), KNOWN));
        assertEquals(Set.of(TLS_CONNECTIONS, TLS_READS), Row.named(List.of("tls"), KNOWN));
        assertEquals(Set.of(WRITES_1), Row.named(List.of("writes-1"), KNOWN), "and not writes-16");
    }

    @Test
    void anUnknownRowIsNamedBesideTheKnown() {
        String message = assertThrows(
                        IllegalArgumentException.class, () -> Row.named(List.of("restart", "speed"), KNOWN))
                .toString();
        assertTrue(message.contains("unknown row speed; there are memory restart "), message);
        assertThrows(IllegalArgumentException.class, () -> Row.named(List.of(""), KNOWN));
    }
}
