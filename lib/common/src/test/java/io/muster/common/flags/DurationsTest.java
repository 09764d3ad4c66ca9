package io.muster.common.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest {
    private static final Duration UNLIMITED = ChronoUnit.FOREVER.getDuration();

    @ParameterizedTest
    @CsvSource({
        "0s, PT0S",
        "7ns, PT0.000000007S",
        "1us2µs4μs, PT0.000007S",
        "1500ms, PT1.5S",
        "1m0.5s, PT60.5S",
        "30s1h30s, PT61M",
        ".5h, PT30M",
        "1.m, PT1M",
        "1.5d, PT36H",
        "4.35s, PT4.35S",
        "1.9ns, PT0.000000001S",
        "0.33333333333333333333333333h, PT19M59.999999999S",
        "00000000000000000000000001s, PT1S",
        "999999999d, P999999999D"
    })
    void parsesExactly(String text, Duration expected) {
        assertEquals(Optional.of(expected), Durations.parse(text, UNLIMITED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "5", "s", ".s", "1m30", "1..5s", "-1s", "+1s", " 1s", "1s ", "1S", "1sec", "1e3s"})
    void rejectsMalformedText(String text) {
        assertEquals(Optional.empty(), Durations.parse(text, UNLIMITED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808s", "9223372036854775807h", "9223372036854775807s1s"})
    void rejectsOverflow(String text) {
        assertEquals(Optional.empty(), Durations.parse(text, UNLIMITED));
    }

    @Test
    void limitIsInclusive() {
        assertEquals(Optional.of(Durations.GO_MAX), Durations.parse("2562047h47m16.854775807s", Durations.GO_MAX));
        assertEquals(Optional.empty(), Durations.parse("2562047h47m16.854775808s", Durations.GO_MAX));
    }
}
