package io.muster.fleet.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleet.unit.UnitOption;
import io.muster.fleet.unit.UnitSummary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;

/// Any cluster comes to rest, without conflicts: an engine that went on moving units would restart them for
/// ever.
class RestTest {
    private static final int ROUNDS = 10;
    private static final List<String> OPTIONS =
            List.of("MachineOf", "Conflicts", "Replaces", "MachineID", "MachineMetadata", "Global");

    @RepeatedTest(200)
    void plansComeToAnEnd() {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        List<Machine> machines = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(5); i++) {
            machines.add(new Machine("m" + i, "", Map.of("k", "" + random.nextInt(2))));
        }
        SortedMap<String, ScheduledUnit> units = new TreeMap<>();
        for (int i = 0; i < 12; i++) {
            String name = "u" + i;
            String machine = random.nextInt(3) == 0 ? null : "m" + random.nextInt(6);
            units.put(name, new ScheduledUnit(name, UnitSummary.of(file(random)), TargetState.LAUNCHED, machine));
        }
        List<EngineTask> tasks = List.of();
        for (int round = 0; round < ROUNDS; round++) {
            List<ScheduledUnit> shuffled = new ArrayList<>(units.values());
            Collections.shuffle(shuffled, random);
            tasks = EnginePlanner.plan(new Cluster(machines, shuffled)).tasks();
            assertEquals(
                    tasks,
                    EnginePlanner.plan(new Cluster(machines.reversed(), List.copyOf(units.values())))
                            .tasks());
            if (tasks.isEmpty()) {
                machines.forEach(machine -> assertNoConflict(machine, units, seed));
                return;
            }
            for (EngineTask task : tasks) {
                String machine = task instanceof EngineTask.Place ? task.machine() : null;
                units.computeIfPresent(
                        task.unit(), (name, unit) -> new ScheduledUnit(name, unit.file(), unit.desired(), machine));
            }
        }
        fail("seed " + seed + ": " + tasks + " for " + units);
    }

    private static void assertNoConflict(Machine machine, SortedMap<String, ScheduledUnit> units, long seed) {
        List<String> here = AgentPlanner.plan(machine, units.values(), List.of()).stream()
                .flatMap(task -> task instanceof AgentTask.Load load ? Stream.of(load.unit()) : Stream.of())
                .toList();
        for (ScheduledUnit unit : units.values()) {
            List<Glob> conflicts = unit.requirements().conflicts();
            List<String> beside = here.stream()
                    .filter(other -> here.contains(unit.name()) && !other.equals(unit.name()))
                    .filter(other -> conflicts.stream().anyMatch(glob -> glob.matches(other)))
                    .toList();
            assertEquals(List.of(), beside, () -> "seed " + seed + ": beside " + unit.name() + " on " + machine.id());
        }
    }

    private static UnitFile file(Random random) {
        return new UnitFile(
                Stream.generate(() -> option(random)).limit(random.nextInt(3)).toList());
    }

    private static UnitOption option(Random random) {
        String option = OPTIONS.get(random.nextInt(OPTIONS.size()));
        String value =
                switch (option) {
                    case "MachineID" -> "m" + random.nextInt(5);
                    case "MachineMetadata" -> "k=" + random.nextInt(2);
                    case "Global" -> "true";
                    default -> "u" + random.nextInt(12);
                };
        return new UnitOption("X-Fleet", option, value);
    }
}
