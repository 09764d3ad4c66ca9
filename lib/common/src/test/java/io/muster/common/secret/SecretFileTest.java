package io.muster.common.secret;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.tls.UnusableTls;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretFileTest {
    private final ClusterSecret secret = ClusterSecret.generate(new SecureRandom());

    @TempDir
    Path root;

    @Test
    void zeroBytesGiveThePublishedKeys() {
        SecretRing ring = SecretRing.parse(ClusterSecret.PREFIX + "A".repeat(51) + "GM2D2VU");

        assertArrayEquals(new byte[32], ring.secrets().getFirst().key());
        assertEquals(
                "20a535561c0a3188", ring.cas(DerivedCa.Port.PEER).getFirst().fingerprint());
        assertEquals(
                "c78672aca0b6bd29", ring.cas(DerivedCa.Port.CLIENT).getFirst().fingerprint());
    }

    @Test
    void everyWrongCharacterIsDetectedAndRedacted() {
        String text = secret.reveal();
        for (int i = ClusterSecret.PREFIX.length(); i < text.length(); i++) {
            String typo = text.substring(0, i) + (text.charAt(i) == 'A' ? 'B' : 'A') + text.substring(i + 1);
            String message =
                    String.valueOf(assertThrows(IllegalArgumentException.class, () -> ClusterSecret.parse(typo))
                            .getMessage());

            assertTrue(message.contains("mistyped"), message);
            assertEquals("key: " + ClusterSecret.REDACTED, ClusterSecret.redact("key: " + typo));
        }
    }

    @Test
    void filesAreReadAsEditorsSaveThem() throws Exception {
        String text = "\uFEFF# production\r\n\r\n  " + secret.reveal().toLowerCase(Locale.ROOT) + " \r\n";
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Path file = Files.writeString(root.resolve("secret"), text, charset);

            assertEquals(List.of(secret), new SecretFile(file).load().secrets());
        }
    }

    @Test
    void changesApplyUnlessTheyAreUnusable() throws Exception {
        var file = new SecretFile(Files.writeString(root.resolve("secret"), secret.reveal()));
        SecretRing first = file.load();
        Files.writeString(file.path(), "");
        assertEquals(first, file.load());
        assertThrows(UnusableTls.class, new SecretFile(file.path())::load);

        var both = new SecretRing(List.of(ClusterSecret.generate(new SecureRandom()), secret));
        Files.writeString(file.path(), both.reveal());
        assertEquals(both, file.load());
    }

    @Test
    void secretInPlaceOfAPathIsNotRepeated() {
        String message = assertThrows(UnusableTls.class, new SecretFile(Path.of(secret.reveal()))::load)
                .line();

        assertFalse(message.contains(secret.reveal()), message);
    }
}
