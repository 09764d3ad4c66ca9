package io.muster.api.console;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.google.protobuf.ByteString;
import io.muster.mvcc.api.Result;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EscapesTest {
    @Test
    void onlyWhatIsInvisibleOrAmbiguousIsEscaped() {
        assertEquals("/é 😀\\\\\\n\\x00\\xe2\\x80\\xae\\x20", Escapes.of(copyFromUtf8("/é 😀\\\n\0\u202e ")));
        assertEquals("\\xff\\xc3", Escapes.of(ByteString.fromHex("ffc3")));
    }

    @Test
    void arbitraryBytesRoundTripThroughAForm() {
        Random random = new Random(1);
        byte[] awkward = {'\\', 'x', 'n', '0', ' ', '\n', '\r', (byte) 0xed, (byte) 0xb2, (byte) 0x80};
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            for (int k = 0; k < bytes.length; k++) {
                bytes[k] = random.nextBoolean() ? awkward[random.nextInt(awkward.length)] : (byte) random.nextInt();
            }
            ByteString value = ByteString.copyFrom(bytes);

            assertEquals(Result.of(value), Escapes.parse(Escapes.of(value)));
            assertEquals(Result.of(value), Escapes.parse(Escapes.ofLines(value).replace("\n", "\r\n")));
        }
    }

    @Test
    void invalidEscapesAreRejected() {
        for (String text : List.of("\\", "a\\q", "\\x4", "\\x4g", "\\é")) {
            assertInstanceOf(Result.Failed.class, Escapes.parse(text), text);
        }
    }
}
