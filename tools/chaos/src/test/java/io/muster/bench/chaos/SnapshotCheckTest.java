package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class SnapshotCheckTest {
    private static final String NAME = "00000000000003e8-0000000000000002.snap";

    private final Violations violations = new Violations();
    private final SnapshotCheck snapshots = new SnapshotCheck(violations);

    @Test
    void equalSnapshotsAreFineAndCounted() {
        snapshots.saw("a", NAME, bytes("state"));
        assertEquals(0, snapshots.compared());
        snapshots.saw("b", NAME, bytes("state"));
        assertEquals(1, snapshots.compared());
        assertEquals(0, violations.count());
    }

    @Test
    void oneOtherByteIsFoundAndItsPlaceTold() {
        snapshots.saw("a", NAME, bytes("state"));
        snapshots.saw("b", NAME, bytes("stage"));
        assertTrue(violations.texts().getFirst().contains("from offset 3 on"), violations.texts()::toString);
    }

    @Test
    void oneByteMoreIsFound() {
        snapshots.saw("a", NAME, bytes("state"));
        snapshots.saw("b", NAME, bytes("states"));
        assertTrue(violations.texts().getFirst().contains("from offset 5 on"), violations.texts()::toString);
    }

    @Test
    void anIndexInTwoTermsIsFound() {
        snapshots.saw("a", NAME, bytes("state"));
        snapshots.saw("b", "00000000000003e8-0000000000000003.snap", bytes("state"));
        assertTrue(violations.texts().getFirst().startsWith("an entry was applied in two terms"));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
