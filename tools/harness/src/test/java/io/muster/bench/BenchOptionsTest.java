package io.muster.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchOptionsTest {
    @ParameterizedTest
    @CsvSource({"--check --rounds 3, true", "--rounds=3 --check=false, false", "--rounds=3, false"})
    void readsSwitchesAndValues(String line, boolean check) {
        assertEquals(check, parse(line).isSet("--check"));
        assertEquals(3, parse(line).number("--rounds", 1));
    }

    @ParameterizedTest
    @CsvSource({"--check=ture, ture", "--rounds, no value", "--rounds --help, no value", "--bogus, --bogus"})
    void rejectsInvalidLines(String line, String expected) {
        var failure = assertThrows(IllegalArgumentException.class, () -> parse(line));
        assertTrue(failure.toString().contains(expected), failure.toString());
    }

    private static BenchOptions parse(String line) {
        return new BenchOptions(line.split(" "), "--check", "--rounds=N");
    }
}
