package io.muster.common.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagScannerTest {
    @ParameterizedTest
    @CsvSource({
        "--ttl 5, --ttl, ttl, 5",
        "-ttl -5, -ttl, ttl, -5",
        "--ttl --, --ttl, ttl, --",
        "-ttl=a=b, -ttl, ttl, a=b",
        "--ttl=, --ttl, ttl, ''",
        "--ttl=--help, --ttl, ttl, --help",
        "---ttl=5, ---ttl, -ttl, 5",
        "--=5, --, '', 5"
    })
    void splitsFlagAndValue(String line, String flag, String name, String value) {
        FlagScanner scanner = first(line + " next");
        assertFalse(scanner.isOperand() || scanner.isTerminator());
        assertEquals(value, scanner.value(false));
        assertEquals(flag, scanner.flag());
        assertEquals(name, scanner.name());
        assertTrue(scanner.next());
        assertEquals("next", scanner.argument());
        assertFalse(scanner.next());
    }

    @ParameterizedTest
    @CsvSource({"--debug, true", "--debug=ture, ture", "--debug=, ''"})
    void switchLeavesTheNextArgument(String argument, String value) {
        FlagScanner scanner = first(argument + " false");
        assertEquals(value, scanner.value(true));
        assertTrue(scanner.next());
        assertEquals("false", scanner.argument());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--ttl", "--ttl --help", "--ttl -help", "--ttl --h", "--ttl -h"})
    void valueIsMissing(String line) {
        FlagScanner scanner = first(line);
        assertNull(scanner.value(false));
        assertFalse(scanner.next());
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "a=b", "-", ""})
    void operandHasNoNameAndBeginsTheRest(String operand) {
        FlagScanner scanner = first(operand + " -- -x");
        assertTrue(scanner.isOperand());
        assertEquals("", scanner.name());
        assertEquals(List.of(operand, "--", "-x"), scanner.rest());
    }

    @Test
    void restOmitsOnlyTheFirstTerminator() {
        FlagScanner scanner = first("-- -- -x");
        assertTrue(scanner.isTerminator());
        assertEquals(List.of("--", "-x"), scanner.rest());
    }

    private static FlagScanner first(String line) {
        var scanner = new FlagScanner(List.of(line.split(" ", -1)));
        assertTrue(scanner.next());
        return scanner;
    }
}
