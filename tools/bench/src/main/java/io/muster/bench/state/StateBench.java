package io.muster.bench.state;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The benchmark `./muster bench state`. It fails when data is lost or a limit is exceeded.
public final class StateBench {
    /// For each step. It only ends a run that is stuck.
    static final Duration STEP_LIMIT = Duration.ofMinutes(15);

    private static final List<String> PARTS = List.of("restart", "catch-up");

    private final PrintStream out;
    private final int electionMillis;
    private final int snapshotCount;
    private final String javaOptions;
    private long stepStart;

    private StateBench(PrintStream out, int electionMillis, int snapshotCount, String javaOptions) {
        this.snapshotCount = snapshotCount;
        this.javaOptions = javaOptions;
        this.out = out;
        this.electionMillis = electionMillis;
    }

    public static void main(String[] args) throws IOException {
        try {
            run(System.out, args);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    /// Runs the benchmark.
    ///
    /// @throws IllegalStateException when a check fails; the members' logs are then kept
    public static void run(PrintStream out, String... args) throws IOException {
        BenchOptions options = new BenchOptions(
                args,
                "--parts=restart,catch-up",
                "--megabytes=N",
                "--election-timeout=MS",
                "--snapshot-count=N",
                "--java-options=TEXT",
                BenchOptions.DIRECTORY);
        List<String> parts = options.list("--parts", PARTS);
        if (!PARTS.containsAll(parts)) {
            throw new IllegalArgumentException("--parts takes restart and catch-up, not " + String.join(",", parts));
        }
        StateBench bench = new StateBench(
                out,
                (int) options.number("--election-timeout", 1000, 500, 50_000),
                (int) options.number("--snapshot-count", 10_000, 10, 1_000_000),
                options.text("--java-options").orElse(""));
        Files.createDirectories(options.directory());
        for (String part : parts) {
            boolean isRestart = part.equals("restart");
            LargeKeys keys = new LargeKeys((int) options.number("--megabytes", isRestart ? 3072 : 1024, 1, 1 << 20));
            Path directory = Files.createTempDirectory(options.directory(), "state-");
            out.printf("%s with %d MiB in %s%n", part, keys.bytes() >> 20, directory);
            try {
                if (isRestart) {
                    new LargeRestart(bench, keys, directory).run();
                } else {
                    new LargeCatchUp(bench, keys, directory).run();
                }
            } finally {
                deleteAllButLogs(directory);
            }
            Directories.delete(directory);
        }
    }

    private static void deleteAllButLogs(Path directory) throws IOException {
        try (var files =
                Files.newDirectoryStream(directory, file -> !file.toString().endsWith(".log"))) {
            files.forEach(Directories::delete);
        }
    }

    StaticCluster start(int members, LargeKeys keys, Path directory) {
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=" + keys.heapOptions() + " " + javaOptions,
                Image.current().program("keyspace-server").toString(),
                "--election-timeout=" + electionMillis,
                "--snapshot-count=" + snapshotCount);
        return StaticCluster.start(program, directory, members);
    }

    /// Announces a step, which [#done] ends.
    void begin(String step) {
        out.printf("  %-44s", step);
        out.flush();
        stepStart = System.nanoTime();
    }

    void done(String result) {
        out.printf(Locale.ROOT, "%7.1f s  %s%n", (System.nanoTime() - stepStart) / 1e9, result);
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }
}
