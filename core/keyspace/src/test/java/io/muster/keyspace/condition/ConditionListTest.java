package io.muster.keyspace.condition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConditionListTest {
    private Duration now = Duration.ZERO;
    private final ConditionList list = new ConditionList(() -> now.toNanos());

    @Test
    void onlyAFailureThatOutlastsItsGracePeriodIsACondition() {
        JobStatus job = list.add(BackgroundJob.COMPACTION);
        Duration grace = BackgroundJob.COMPACTION.grace();
        job.failed("first", "wait");
        now = grace.minusMillis(1);
        assertEquals(List.of(), shown());

        job.succeeded();
        job.failed("second", "wait");
        now = now.plus(grace).minusMillis(1);
        job.failed("third", "wait");
        assertEquals(List.of(), shown());

        now = now.plusMillis(1);
        assertEquals(List.of("warning compaction: third"), shown());
        job.succeeded();
        assertEquals(List.of(), shown());
    }

    @Test
    void aJobThatDiesIsAnErrorAtOnceAndForGood() {
        JobStatus job = list.add(BackgroundJob.COMPACTION);
        Runnable body = job.guard(() -> {
            throw new IllegalStateException("a password");
        });

        assertThrows(IllegalStateException.class, body::run);
        job.succeeded();
        job.failed("less", "wait");

        assertEquals(
                List.of("error compaction: automatic compaction has stopped after an unexpected IllegalStateException"),
                shown());
        assertFalse(list.current().getFirst().line().contains("a password"));
    }

    @Test
    void aSourceThatFailsIsNoPassAndHidesNothing() {
        list.include(() -> {
            throw new IllegalStateException();
        });
        list.add(BackgroundJob.FILE_SCAN).failed("unreadable", "repair");

        assertEquals(
                List.of(
                        "warning incomplete: the server cannot check its state: IllegalStateException",
                        "warning file-scan: unreadable"),
                shown());
    }

    private List<String> shown() {
        return list.current().stream()
                .map(found -> found.severity() + " " + found.check() + ": " + found.problem())
                .toList();
    }
}
