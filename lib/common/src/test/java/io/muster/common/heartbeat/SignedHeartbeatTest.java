package io.muster.common.heartbeat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.secret.SecretRing;
import io.muster.common.secret.SigningKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SignedHeartbeatTest {
    // 32 zero bytes.
    private static final List<SigningKey> KEYS = SecretRing.parse(
                    "MUSTER1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAGM2D2VU")
            .heartbeatKeys();
    private static final List<String> TRUSTED = List.of(KEYS.getFirst().publicKey());
    private static final ClusterHeartbeat HEARTBEAT = new ClusterHeartbeat(
            0xc1,
            -2,
            3,
            Duration.ofMinutes(10),
            true,
            Instant.ofEpochMilli(1_800_000_000_123L),
            42,
            3,
            List.of("https://[::1]:2380"),
            List.of(0xaL),
            List.of("https://new:2380"));

    // Later releases must read this text, and derive its key.
    private static final String FORMAT_1 = """
            format=1
            heartbeat-of=c1
            history=fffffffffffffffe
            nonce=3
            replaces=e3b0c44298fc1c149afbf4c8996fb924
            restore-after=600000
            restorable=true
            time=1800000000123
            index=42
            target-size=3
            peer=https://%5B::1%5D:2380
            superseded=a
            waiting=https://new:2380
            key=MCowBQYDK2VwAyEAa_DymsKTsDlrthOCyHqWg88jrd4vyGvo8zexQqn131Y
            signature=rJknK9cPSwI4q1n9eQUF24jN0okqalEckHJiE5OWKNWE58CJL4NPg-Wd35-8ObtUNiZUw7u0jKZjMlyz-oNXDg
            """;

    @Test
    void formatAndKeyNeverChange() {
        SignedHeartbeat read = SignedHeartbeat.parse(FORMAT_1).orElseThrow();

        assertEquals(HEARTBEAT, read.heartbeat());
        assertTrue(read.isSignedByAny(TRUSTED));
        assertEquals(FORMAT_1, SignedHeartbeat.write(HEARTBEAT, "", KEYS));
    }

    @Test
    void changedTextIsNotSigned() {
        assertFalse(SignedHeartbeat.parse(FORMAT_1.replace("superseded=a", "superseded=b"))
                .orElseThrow()
                .isSignedByAny(TRUSTED));
        assertEquals(
                HEARTBEAT,
                SignedHeartbeat.parse(FORMAT_1 + "superseded=b\n").orElseThrow().heartbeat());
    }

    @Test
    void malformedTextsAreNotRead() {
        for (String text : List.of(
                "",
                FORMAT_1.replace("format=1", "format=2"),
                FORMAT_1.replace("index=42", "index=x"),
                FORMAT_1.replace("restore-after=600000", "restore-after=0"),
                FORMAT_1.substring(0, FORMAT_1.indexOf("signature=")),
                FORMAT_1 + "signature=x\n")) {
            assertEquals(Optional.empty(), SignedHeartbeat.parse(text), text);
        }
    }

    @Test
    void claimStillFitsAfterManySuccessionsAndNamesItsPredecessor() {
        ClusterHeartbeat last = HEARTBEAT;
        for (long history = Long.MIN_VALUE; history < Long.MIN_VALUE + 1_000; history++) {
            last = last.succeededBy(history, 1, List.of("https://host" + history + ".example.com:2380"), List.of());
        }
        List<Long> ancestors = LongStream.range(1, 500).boxed().toList();

        ClusterHeartbeat claim = last.succeededBy(-1, 1, List.of(), ancestors);

        assertTrue(claim.supersedes(last.history()));
        assertEquals(
                claim,
                SignedHeartbeat.parse(SignedHeartbeat.write(claim, "", KEYS))
                        .orElseThrow()
                        .heartbeat());
    }
}
