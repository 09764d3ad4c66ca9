package io.muster.keyspace.server.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Tells how long each planted bug hides.
///
/// @param limit for finding each of them, and again for shrinking its scenario
/// @param saveTo the directory for the shortest scenarios; empty to save none
record PlantedBugs(Duration limit, String saveTo, LongFunction<Schedule> generator) {
    /// @param names separated by commas, or `all`
    static List<PlantedBug> named(String names) {
        List<String> known = PlantedBug.ALL.stream().map(PlantedBug::name).toList();
        List<String> wanted = names.equals("all") ? known : Arrays.asList(names.split(",", -1));
        for (String name : wanted) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("--plant: unknown bug '" + name + "'; use all, or some of " + known);
            }
        }
        return PlantedBug.ALL.stream()
                .filter(bug -> wanted.contains(bug.name()))
                .toList();
    }

    /// Looks for some of them, and prints what it finds.
    ///
    /// @return whether all were found
    boolean find(List<PlantedBug> bugs) throws IOException, ReflectiveOperationException {
        boolean all = true;
        for (PlantedBug bug : bugs) {
            all &= find(bug);
        }
        return all;
    }

    private boolean find(PlantedBug bug) throws IOException, ReflectiveOperationException {
        Function<Schedule, @Nullable String> program = bug.plant();
        long begin = System.nanoTime();
        Search.Found found = null;
        long seed = 0;
        while (found == null && System.nanoTime() - begin < limit.toNanos()) {
            seed++;
            Schedule schedule = generator.apply(seed);
            String violation = program.apply(schedule);
            found = violation == null ? null : new Search.Found(schedule, violation);
        }
        System.out.printf(
                "%-24s %s after %d schedules and %.1f s%n",
                bug.name(), found == null ? "hides" : "found", seed, (System.nanoTime() - begin) / 1e9);
        if (found == null) {
            return false;
        }
        System.out.println("    " + found.violation());
        if (!saveTo.isEmpty()) {
            Search.Found shortest = found.shrunk(program, limit);
            String text = "# " + bug.text() + "\n# " + shortest.violation() + "\n"
                    + shortest.schedule().toText();
            Files.writeString(Path.of(saveTo, bug.name() + ".txt"), text);
        }
        return true;
    }
}
