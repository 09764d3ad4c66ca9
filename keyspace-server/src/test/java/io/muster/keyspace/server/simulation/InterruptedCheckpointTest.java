package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random schedules seldom interrupt the transfer of a v3 store, because it is short. Here it is slow.
@Tag("integration")
class InterruptedCheckpointTest {
    private static final int SEEDS = 6;

    @Test
    void aMemberCatchesUpThroughCrashesAndBrokenLinks() throws ReflectiveOperationException {
        Function<Schedule, @Nullable String> simulation = new LoadedProgram(List.of()).simulation();
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertNull(simulation.apply(schedule(seed)), "seed " + seed);
        }
    }

    private static Schedule schedule(int seed) {
        Random random = new Random(seed);
        List<String> lines = new ArrayList<>(List.of("seed " + seed, "members 3", "3000 call 3 0", "3500 kill 3"));
        for (int i = 0; i < 250; i++) {
            lines.add((6000 + 20 * i) + " call " + (1 + i % 2) + " " + random.nextInt(10_000));
        }
        lines.addAll(List.of("11000 throttle 3 3000", "11000 start 3"));
        for (int millis = 11_000; millis < 20_000; millis += 700) {
            millis += 500 + random.nextInt(1500);
            int victim = random.nextInt(6) == 0 ? 1 + random.nextInt(2) : 3;
            String fault = List.of("kill", "power", "stop").get(random.nextInt(3));
            if (random.nextInt(4) == 0) {
                lines.addAll(List.of(millis + " cut 3 1", millis + " cut 3 2", (millis + 600) + " heal"));
            } else {
                lines.addAll(List.of(millis + " " + fault + " " + victim, (millis + 600) + " start " + victim));
            }
            lines.add((millis + 650) + " call 1 " + random.nextInt(10_000));
            lines.add((millis + 650) + " throttle 3 3000");
        }
        return Schedule.parse(lines);
    }
}
