package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schedules that have found a defect. Each runs with several seeds, because any change to the server changes the
/// order of events.
@Tag("integration")
class RegressionTest {
    private static final int SEEDS = 10;

    @Test
    void savedSchedulesFindNoViolation() throws IOException, ReflectiveOperationException, URISyntaxException {
        Function<Schedule, @Nullable String> simulation = new LoadedProgram(List.of()).simulation();
        Path directory = Path.of(Objects.requireNonNull(RegressionTest.class.getResource("regressions"))
                .toURI());
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                Schedule schedule = Schedule.parse(Files.readAllLines(file));
                for (long seed = schedule.seed(); seed < schedule.seed() + SEEDS; seed++) {
                    assertNull(simulation.apply(schedule.withSeed(seed)), file.getFileName() + " with seed " + seed);
                }
            }
        }
    }
}
