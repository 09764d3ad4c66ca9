package io.muster.bench.felt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RowTest {
    @Test
    void aRatioAboveOneMeansThatOursIsBetter() {
        assertEquals(2, Row.WRITES_1.ratio(2000, 1000), "twice the writes");
        assertEquals(2, Row.RESTART.ratio(1, 2), "half the time");
        assertEquals(0.5, Row.MEMORY.ratio(80, 40), "twice the memory");
    }

    @Test
    void rowsAreNamedAloneOrByTheirFirstWord() {
        assertEquals(Set.of(Row.CATCH_UP, Row.WRITES_16), Row.named(List.of("catch-up", "writes-16")));
        assertEquals(Set.of(Row.TLS_CONNECTIONS, Row.TLS_READS), Row.named(List.of("tls")));
        assertEquals(Set.of(Row.WRITES_1), Row.named(List.of("writes-1")), "and not writes-16");
    }

    @Test
    void anUnknownRowIsNamedBesideTheKnown() {
        String message = assertThrows(IllegalArgumentException.class, () -> Row.named(List.of("restart", "speed")))
                .toString();
        assertTrue(message.contains("unknown row speed; there are watch-polls watch-streams "), message);
        assertThrows(IllegalArgumentException.class, () -> Row.named(List.of("")));
    }
}
