package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertNull;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Schedules from fixed seeds, so that a failure points to a change. `-Dsimulation.seconds=N` sets the
/// length of the long search, and `-Dsimulation.seed=S` its first seed. `./muster simulate` explores random seeds.
class SimulationTest {
    // Shared, so that the second search runs compiled code.
    private static final LoadedProgram PROGRAM = new LoadedProgram(List.of());

    @Test
    void shortSearchFindsNoViolation() throws ReflectiveOperationException {
        search(1_000_000, Duration.ofSeconds(10));
    }

    @Test
    @Tag("integration")
    void longSearchFindsNoViolation() throws ReflectiveOperationException {
        search(Long.getLong("simulation.seed", 1), Duration.ofSeconds(Long.getLong("simulation.seconds", 20)));
    }

    private static void search(long seed, Duration limit) throws ReflectiveOperationException {
        Consumer<String> out = line -> System.out.println("simulation: " + line);
        out.accept("seed " + seed);

        Method search = PROGRAM.method(Search.class, "failure", long.class, Duration.class, Consumer.class);

        assertNull(LoadedProgram.call(search, seed, limit, out));
    }
}
