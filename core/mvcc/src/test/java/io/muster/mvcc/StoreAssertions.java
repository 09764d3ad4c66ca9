package io.muster.mvcc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Assertions whose messages show the actual values.
public final class StoreAssertions {
    private StoreAssertions() {}

    public static void assertAllEqual(@Nullable Object expected, List<?> actual) {
        assertEquals(Collections.nCopies(Math.max(1, actual.size()), expected), actual);
    }

    static void assertBelow(long limit, long actual) {
        assertBetween(0, limit - 1, actual);
    }

    static void assertBetween(long min, long max, long actual) {
        assertTrue(min <= actual && actual <= max, () -> actual + " is not between " + min + " and " + max);
    }
}
