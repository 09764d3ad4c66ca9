package io.muster.bench.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class FencedResourceTest {
    private final Violations violations = new Violations();
    private final WrongClocks clocks = new WrongClocks();
    private final LockEvidence evidence = LockEvidence.begin(clocks, violations);
    private final FencedResource disk = new FencedResource(List.of("lock", "disk"), violations);

    @Test
    void theLargestNumberWrites() {
        assertTrue(disk.write(5, "a"));
        assertTrue(disk.write(5, "a"));
        assertTrue(disk.write(9, "b"));
        assertFalse(disk.write(5, "a"));
        assertEquals(2, disk.handOvers());
        assertEquals(0, violations.count());
    }

    @Test
    void oneNumberHasOneHolder() {
        disk.write(5, "a");
        disk.write(5, "b");
        assertEquals(List.of("one number, two holders: lock disk gave 5 to a and to b"), violations.texts());
    }

    @Test
    void onlyFailedHoldersMayBeRefused() {
        long since = System.nanoTime();
        evidence.written(disk, 9, "b", since);
        evidence.writtenLate(disk, 5, "a");
        assertEquals(0, violations.count());
        evidence.written(disk, 5, "a", since);
        assertEquals(1, violations.count());
    }

    @Test
    void aWrongClockMayEndALockEarly() {
        clocks.begin();
        evidence.written(disk, 9, "b", System.nanoTime());
        evidence.written(disk, 5, "a", System.nanoTime());
        assertEquals(0, violations.count());
    }
}
