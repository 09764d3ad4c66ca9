package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Thousands of schedules, different ones in each run. `-Dsimulation.seconds=N` sets the length of the long search;
/// `-Dsimulation.seed=S` repeats the schedules of a printed seed.
class SimulationTest {
    // Shared, so that the second search runs compiled code.
    private static final LoadedProgram PROGRAM = new LoadedProgram(List.of());

    @Test
    void shortSearchFindsNoViolation() throws ReflectiveOperationException {
        search(Duration.ofSeconds(10));
    }

    @Test
    @Tag("integration")
    void longSearchFindsNoViolation() throws ReflectiveOperationException {
        search(Duration.ofSeconds(Long.getLong("simulation.seconds", 50)));
    }

    private static void search(Duration limit) throws ReflectiveOperationException {
        long seed = Long.getLong("simulation.seed", ThreadLocalRandom.current().nextInt(1_000_000_000));
        Consumer<String> out = line -> System.out.println("simulation: " + line);
        out.accept("seed " + seed);

        Method search = PROGRAM.method(Search.class, "failure", long.class, Duration.class, Consumer.class);

        assertNull(LoadedProgram.call(search, seed, limit, out));
    }
}
