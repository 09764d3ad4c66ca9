package io.muster.api.v3.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.member.v3.V3Settings;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CompactionScheduleTest {
    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    @Test
    void shortRetentionCompactsOncePerRetention() {
        assertEquals(
                Map.of(30L, 100L, 60L, 130L, 90L, 160L),
                targets(new V3Settings.AutoCompaction.Periodic(Duration.ofMinutes(30)), 100));
    }

    @Test
    void longRetentionCompactsHourly() {
        assertEquals(
                Map.of(180L, 100L, 240L, 160L, 300L, 220L),
                targets(new V3Settings.AutoCompaction.Periodic(Duration.ofHours(3)), 310));
    }

    @Test
    void revisionModeKeepsThatManyRevisions() {
        assertEquals(Map.of(10L, 3L, 15L, 8L), targets(new V3Settings.AutoCompaction.Revisions(107), 19));
    }

    @Test
    void nothingIsDueByDefault() {
        assertEquals(Map.of(), targets(V3Settings.DEFAULT.autoCompaction(), 1000));
    }

    /// Each new target by its minute, for a store that starts at revision 100 and takes one a minute.
    private static Map<Long, Long> targets(V3Settings.AutoCompaction setting, int minutes) {
        var schedule = new CompactionSchedule(setting, 0);
        Map<Long, Long> targets = new TreeMap<>();
        for (long minute = 0; minute <= minutes; minute++) {
            long target = schedule.target(minute * MINUTE, 100 + minute);
            if (target > 0 && !targets.containsValue(target)) {
                targets.put(minute, target);
            }
        }
        return targets;
    }
}
