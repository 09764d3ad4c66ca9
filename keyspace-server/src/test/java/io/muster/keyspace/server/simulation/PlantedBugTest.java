package io.muster.keyspace.server.simulation;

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

    static List<Path> scenarios() throws IOException, URISyntaxException {
        URL directory = Objects.requireNonNull(PlantedBugTest.class.getResource("scenarios"));
        try (Stream<Path> files = Files.list(Path.of(directory.toURI()))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void aScenarioShowsItsBugAndNothingElse(Path file) throws IOException, ReflectiveOperationException {
        String name = file.getFileName().toString().replace(".txt", "");
        Schedule schedule = Schedule.parse(Files.readAllLines(file));
        Function<Schedule, @Nullable String> planted = PlantedBug.named(name).plant();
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
