package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Schedules that have shown a bug once. The program must pass each of them, and must not without the guard
/// against that bug.
@Tag("integration")
class PlantedBugTest {
    // Chance decides otherwise whenever the program takes other steps.
    private static final int SEEDS = 2_000;

    private static Function<Schedule, @Nullable String> sound = _ -> null;

    @BeforeAll
    static void load() throws ReflectiveOperationException {
        sound = new LoadedProgram(List.of()).simulation();
    }

    static List<PlantedBug> bugs() {
        return PlantedBug.ALL;
    }

    @Test
    void eachScenarioHasItsBug() throws IOException, URISyntaxException {
        try (Stream<Path> files = Files.list(scenarios())) {
            assertEquals(
                    bugs().stream().map(bug -> bug.name() + ".txt").sorted().toList(),
                    files.map(file -> file.getFileName().toString()).sorted().toList());
        }
    }

    private static Path scenarios() throws URISyntaxException {
        URL directory = Objects.requireNonNull(PlantedBugTest.class.getResource("scenarios"));
        return Path.of(directory.toURI());
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void aScenarioShowsItsBugAndNothingElse(PlantedBug bug)
            throws IOException, ReflectiveOperationException, URISyntaxException {
        String name = bug.name();
        Schedule schedule = Schedule.parse(Files.readAllLines(scenarios().resolve(name + ".txt")));
        Function<Schedule, @Nullable String> planted = bug.plant();
        for (int i = 0; i < SEEDS; i++) {
            Schedule tried = schedule.withSeed(schedule.seed() + i);
            CompletableFuture<@Nullable String> violation = CompletableFuture.supplyAsync(() -> sound.apply(tried));
            boolean shown = planted.apply(tried) != null;
            assertNull(violation.join(), () -> "seed " + tried.seed());
            if (shown) {
                return;
            }
        }
        fail("no seed shows the bug any more; to find a new scenario: ./muster simulate --plant " + name
                + " --save DIRECTORY");
    }
}
