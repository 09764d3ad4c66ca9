package io.muster.bench.v3;

import io.muster.bench.BenchOptions;
import io.muster.bench.Image;
import io.muster.bench.ProcessStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The benchmark `./muster bench v3-soak`: checks that the memory and disk use of three members level off under a
/// [SoakLoad].
public final class Soak {
    private static final int SAMPLES_A_MINUTE = 6;
    private static final double TOLERANCE = 1.1;

    private Soak() {}

    public static void main(String[] args) throws IOException {
        try {
            var options = new BenchOptions(args, "--minutes=N", "--rate=N", "--image=FOLDER", BenchOptions.DIRECTORY);
            System.exit(run(options) ? 0 : 1);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    /// Whether the peak of the last third is at most 10 % above that of the middle third.
    static boolean levelsOff(List<Double> samples) {
        return peak(samples, 2) <= TOLERANCE * peak(samples, 1);
    }

    private static boolean run(BenchOptions options) throws IOException {
        long minutes = options.number("--minutes", 45, 1, 10_000);
        long rate = options.number("--rate", 3000, 10, 1_000_000);
        Image image = options.text("--image")
                .map(folder -> new Image(Path.of(folder).toAbsolutePath()))
                .orElseGet(Image::current);
        Path folder = Files.createTempDirectory(Files.createDirectories(options.directory()), "soak-");
        List<Double> memory = new ArrayList<>();
        List<Double> disk = new ArrayList<>();
        try (var store =
                SizedStore.start(List.of(image.program("keyspace-server").toString()), folder, 3)) {
            SoakLoad load = new SoakLoad(store, rate);
            System.out.println("minute   RSS, MB  disk, MB    requests    failed      events");
            for (int minute = 1; minute <= minutes; minute++) {
                for (int i = 0; i < SAMPLES_A_MINUTE; i++) {
                    load.run(Duration.ofMinutes(1).dividedBy(SAMPLES_A_MINUTE));
                    memory.add(residentMegabytes(store));
                    disk.add(store.diskMegabytes());
                }
                load.compact();
                System.out.printf(
                        Locale.ROOT,
                        "%6d%10.0f%10.0f%,12d%,10d%,12d%n",
                        minute,
                        memory.getLast(),
                        disk.getLast(),
                        load.succeeded(),
                        load.failed(),
                        load.events());
            }
            report("memory", memory);
            report("disk use", disk);
            boolean served = load.failed() <= load.succeeded() / 1000 && load.events() > 0;
            if (!served) {
                System.out.println("the run is invalid: too many requests failed, or no event arrived");
            }
            return served && levelsOff(memory) && levelsOff(disk);
        }
    }

    private static double residentMegabytes(SizedStore store) throws IOException {
        long most = 0;
        for (int i = 0; i < store.cluster().size(); i++) {
            store.cluster().process(i).requireAlive();
            most = Math.max(
                    most, ProcessStats.residentBytes(store.cluster().process(i).pid()));
        }
        return most / 1e6;
    }

    private static void report(String what, List<Double> samples) {
        System.out.printf(
                Locale.ROOT,
                "%s %s: the peaks of the three thirds are %.0f, %.0f and %.0f MB%n",
                what,
                levelsOff(samples) ? "levels off" : "keeps growing",
                peak(samples, 0),
                peak(samples, 1),
                peak(samples, 2));
    }

    private static double peak(List<Double> samples, int third) {
        return samples.subList(samples.size() * third / 3, samples.size() * (third + 1) / 3).stream()
                .reduce(0.0, Math::max);
    }
}
