package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TimelineTest {
    @Test
    void onlyThePartsOfLongPausesWithinAnOperationAreSubtracted() {
        Timeline writes = new Timeline();
        writes.add(100, 600);
        writes.add(1000, 1150);
        Timeline fsyncs = new Timeline();
        fsyncs.add(0, 200);
        fsyncs.add(210, 220);
        fsyncs.add(300, 500);
        fsyncs.add(700, 900);

        assertEquals(Duration.ofNanos(500), writes.longest());
        assertEquals(Duration.ofNanos(200), writes.longestWithout(fsyncs.longerThan(Duration.ofNanos(50))));

        fsyncs.add(500, 650);
        assertEquals(Duration.ofNanos(150), writes.longestWithout(fsyncs));
    }
}
