package io.muster.keyspace.server.simulation;

import io.muster.common.flags.FlagScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The program behind `./muster simulate`.
public final class Simulate {
    private static final String USAGE = """
            usage: ./muster simulate [--seed S] [--minutes M] [--members N] [--only machines|backup|total-loss]
                   ./muster simulate --scenario FILE
                   ./muster simulate --plant BUG,...|all [--minutes M] [--save DIRECTORY]

              --seed S         the first schedule; without it, another one each time
              --minutes M      how long to try one schedule after the other (2)
              --members N      founders of the cluster; without it, one to five in turn
              --only machines  only schedules whose machines run the start sequence
              --only total-loss
                               only schedules whose machines restore their cluster by themselves
              --only backup    only schedules whose members back up
              --scenario FILE  runs one schedule and tells what happens
              --plant BUG,...  takes guards out of the program and tells how long each bug hides
              --save DIRECTORY for the shortest scenario that finds each planted bug
            """;
    private static final Duration SHRINKING = Duration.ofSeconds(90);

    private long seed = ThreadLocalRandom.current().nextLong(1_000_000_000);
    private double minutes = 2;
    private int members;
    private String only = "";
    private String scenario = "";
    private List<PlantedBug> planted = List.of();
    private String saveTo = "";

    private Simulate() {}

    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Simulate asked = new Simulate();
        try {
            asked.read(new FlagScanner(List.of(args)));
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.err.print(USAGE);
            System.exit(2);
        }
        RememberedSignature.install();
        System.exit(asked.run() ? 0 : 1);
    }

    private void read(FlagScanner scanner) {
        while (scanner.next()) {
            String flag = scanner.flag();
            String value = scanner.value(false);
            if (value == null) {
                throw new IllegalArgumentException(flag + " needs a value");
            }
            try {
                switch (flag) {
                    case "--seed" -> seed = Long.parseLong(value);
                    case "--minutes" -> minutes = Double.parseDouble(value);
                    case "--members" -> members = Integer.parseInt(value);
                    case "--only" -> only = value;
                    case "--scenario" -> scenario = value;
                    case "--plant" -> planted = PlantedBugs.named(value);
                    case "--save" -> saveTo = value;
                    default -> throw new IllegalArgumentException("unknown option " + flag);
                }
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(flag + " needs a number, not \"" + value + "\"", e);
            }
        }
        if (members != 0 && (members < 1 || members > 7)) {
            throw new IllegalArgumentException("--members must be from 1 to 7");
        }
        if (!List.of("", "machines", "backup", "total-loss").contains(only)) {
            throw new IllegalArgumentException("--only takes the value machines, backup or total-loss");
        }
        if (only.equals("machines") && (members == 1 || members == 2)) {
            throw new IllegalArgumentException("--only machines needs at least 3 members");
        }
    }

    private Schedule generate(long number) {
        return switch (only) {
            case "machines" -> ScheduleGenerator.withMachines(number, members);
            case "total-loss" -> ScheduleGenerator.withTotalLoss(number, members);
            case "backup" -> ScheduleGenerator.withBackups(number, members);
            default -> ScheduleGenerator.generate(number, members);
        };
    }

    private boolean run() throws IOException, ReflectiveOperationException {
        Duration limit = Duration.ofMillis((long) (minutes * 60_000));
        if (!planted.isEmpty()) {
            return new PlantedBugs(limit, saveTo, this::generate).find(planted);
        }
        if (!scenario.isEmpty()) {
            return tell(Schedule.parse(Files.readAllLines(Path.of(scenario))));
        }
        System.out.println("seed " + seed);
        Search.Found found = new Search(System.out::println).run(seed, this::generate, limit);
        if (found == null) {
            System.out.println("0 violations");
            return true;
        }
        System.out.println("seed " + found.schedule().seed() + ": " + found.violation());
        System.out.println("looking for a shorter way there, for up to " + SHRINKING.toSeconds() + " s");
        Schedule shortest = found.shrunk(schedule -> Simulation.run(schedule).violation(), SHRINKING)
                .schedule();
        System.out.println();
        System.out.print(shortest.toText());
        System.out.println();
        return tell(shortest);
    }

    private static boolean tell(Schedule schedule) {
        Simulation.Result result = Simulation.run(schedule);
        result.story().forEach(System.out::println);
        return result.violation() == null;
    }
}
