package io.muster.discovery.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.discovery.registry.TokenRecord.Claim;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TokenRecordJsonTest {
    private static final String VALUE = "n1=http://10.0.0.1:2380";

    @Test
    void recordOfAnEarlierVersionCountsItsValuesTwice() {
        TokenRecord read =
                TokenRecordJson.read("{\"created\":1,\"claims\":{\"a1\":{\"at\":2,\"value\":\"" + VALUE + "\"}}}");

        assertEquals(Map.of("a1", new Claim(Instant.ofEpochMilli(2), VALUE)), read.claims());
        assertFalse(read.recreated());
        assertEquals(1024 + 256 + 2 * 2 + 2 * VALUE.length(), read.bytes());
    }

    @Test
    void valueIsLeftOutOnceItIsRegisteredAndAClaimOfWhichNothingCameIsForgotten() {
        Instant before = Instant.ofEpochMilli(1);
        Instant now = Instant.ofEpochMilli(100_000);
        TokenRecord noted = TokenRecord.of(before, false, 5)
                .withClaim("there", new Claim(before, VALUE))
                .withClaim("lost", new Claim(before, VALUE))
                .withClaim("coming", new Claim(now, VALUE));

        String written = TokenRecordJson.write(noted.withoutStaleClaims(Set.of("there"), now.minusSeconds(30)));

        assertEquals(
                "{\"created\":1,\"room\":5,\"claims\":{\"there\":{\"at\":1},\"coming\":{\"at\":100000,\"value\":\""
                        + VALUE + "\"}}}",
                written);
        assertEquals(written, TokenRecordJson.write(TokenRecordJson.read(written)));
    }
}
