package io.muster.etcdctl.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TenureTest {
    @Test
    void doubtBeginsBeforeTheEndAndARenewalEndsIt() {
        Tenure tenure = new Expired(minutesAgo(50));
        assertTrue(tenure.loss().matches("no member has renewed its lease for 30\\d\\d s"), tenure.loss());
        assertTrue(tenure.untilEnd().isPositive());

        tenure.renewed(minutesAgo(0));

        assertEquals("", tenure.loss());
    }

    @Test
    void lateResponseDoesNotShortenIt() {
        Tenure tenure = new Expired(minutesAgo(0));

        tenure.renewed(minutesAgo(50));

        assertEquals("", tenure.loss());
    }

    @Test
    void renewalIsDueAfterAQuarterOfTheTtl() throws Exception {
        Tenure tenure = new Expired(minutesAgo(15));

        tenure.startRenewing();

        assertEquals("expired", tenure.removed().get());
        assertEquals("expired", tenure.loss());
    }

    private static long minutesAgo(int minutes) {
        return System.nanoTime() - Duration.ofMinutes(minutes).toNanos();
    }

    /// A lease of an hour, which the members no longer have.
    private static final class Expired extends Tenure {
        Expired(long since) {
            super("its lease", Duration.ofHours(1), Duration.ofMinutes(40), since);
        }

        @Override
        protected void renew(Duration ttl) {
            removed().complete("expired");
        }
    }
}
