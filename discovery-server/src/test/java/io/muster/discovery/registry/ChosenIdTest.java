package io.muster.discovery.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChosenIdTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "prod",
                "9f3c1b7e52d04a86",
                "my-production-cluster-in-eu-west",
                "00000000-0000-0000-0000-000000000001",
                "0123456789abcdef0123456789abcdef",
                "0123456789abcdeffedcba9876543210",
                "00112233445566778899aabbccddeeff",
                "12345678901234567890123456789012",
                "deadbeefdeadbeefdeadbeefdeadbeef",
                "9f3c1b7e52d04a869f3c1b7e52d04a86",
                "00000000000000009f3c1b7e52d04a86",
                "abbacadabacabdcadbbcaddacbabdcca",
                "6d792d636c75737465722d70726f6431",
                "D41D8CD98F00B204E9800998ECF8427E"
            })
    void guessableIdIsRejectedWithItsRemedy(String id) {
        String line = String.valueOf(assertThrows(IllegalArgumentException.class, () -> ChosenId.parse(id))
                .getMessage());

        assertTrue(line.contains("'" + id + "'") && line.contains("openssl rand -hex 16"), line);
    }

    @Test
    void randomIdsAreAccepted() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            Token token = Token.random(random);
            assertEquals(token, ChosenId.parse(token.name()));
        }
    }

    @Test
    void uuidNamesTheTokenWithItsDigits() {
        assertEquals(
                new Token("9f3c1b7e52d01a86b1e47c09d8f2635a"), ChosenId.parse("9F3C1B7E-52D0-1A86-B1E4-7C09D8F2635A"));
    }
}
