package io.muster.embedded;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.function.Executable;

/// Assertions about the exceptions of the library.
final class Failures {
    private Failures() {}

    static void assertFails(Class<? extends RuntimeException> type, String text, Executable action) {
        String message = String.valueOf(assertThrows(type, action).getMessage());
        assertTrue(message.contains(text), message);
    }
}
