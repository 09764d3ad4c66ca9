package io.muster.common.flags;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BooleansTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "t, f", "T, F", "true, false", "True, False", "TRUE, FALSE"})
    void acceptsGoSpellings(String on, String off) {
        assertEquals(Optional.of(true), Booleans.parse(on));
        assertEquals(Optional.of(false), Booleans.parse(off));
    }

    @ParameterizedTest
    @CsvSource({"yes, no", "ON, Off", "tRUE, fALSE"})
    void otherSpellingsNeedLenientParsing(String on, String off) {
        assertEquals(Optional.of(true), Booleans.parseLenient(on));
        assertEquals(Optional.of(false), Booleans.parseLenient(off));
        assertEquals(Optional.empty(), Booleans.parse(on));
        assertEquals(Optional.empty(), Booleans.parse(off));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ture", "flase", "", " true", "2"})
    void rejectsTypos(String text) {
        assertEquals(Optional.empty(), Booleans.parse(text));
        assertEquals(Optional.empty(), Booleans.parseLenient(text));
    }
}
