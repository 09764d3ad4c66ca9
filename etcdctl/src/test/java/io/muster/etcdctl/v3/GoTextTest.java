package io.muster.etcdctl.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.muster.client.CommandFailure;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoTextTest {
    @Test
    void quotesLikeGo() {
        ByteString bytes =
                GoText.bytes("a\"\\\n\0\u007f\u00e9\u00a0\ud83d\ude00").concat(ByteString.fromHex("c3ff"));

        assertEquals("\"a\\\"\\\\\\n\\x00\\x7f\u00e9\\u00a0\ud83d\ude00\\xc3\\xff\"", GoText.quote(GoText.text(bytes)));
    }

    @Test
    void anyBytesSurviveQuoting() throws CommandFailure {
        byte[] random = new byte[100_000];
        new Random(1).nextBytes(random);
        String text = GoText.text(ByteString.copyFrom(random));

        assertEquals(List.of("put", text, "a b"), GoText.words("put " + GoText.quote(text) + " 'a b'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"\\q\"", "\"\\x1\"", "\"\\ud800\"", "\"\\U00110000\"", "\"\\09\"", "\"open", "'open"})
    void malformedStringsAreRefused(String line) {
        assertThrows(CommandFailure.class, () -> GoText.words(line));
    }

    @ParameterizedTest
    @CsvSource({"61, 61, 62", "61ff, 61ff, 62", "ffff, ffff, 00", "'', 00, 00"})
    void prefixCoversAllItsKeys(String prefix, String key, String end) {
        assertEquals(
                new KeySpan(ByteString.fromHex(key), ByteString.fromHex(end)),
                KeySpan.prefix(ByteString.fromHex(prefix)));
    }
}
