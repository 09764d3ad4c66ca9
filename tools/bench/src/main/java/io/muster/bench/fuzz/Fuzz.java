package io.muster.bench.fuzz;

import io.muster.bench.BenchOptions;
import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.bench.RealEtcd;
import io.muster.bench.StaticCluster;
import io.muster.bench.fuzz.v3.V3Fuzz;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// The fuzzer `./muster fuzz`: it compares our server with a real etcd in random operations.
///
/// Exit codes: 0 no unexplained difference, 1 a difference, 2 the comparison was impossible.
public final class Fuzz {
    private static final int SCRIPT_STEPS = 60;
    private static final int SCRIPTS_PER_REPORT = 250;

    private final PrintStream out;
    private final Options options;
    private final ExplanationCounts tally = new ExplanationCounts();
    private final EvidenceRecorder recorder = new EvidenceRecorder();
    private final AtomicInteger nextScript = new AtomicInteger();
    private final AtomicInteger findings = new AtomicInteger();

    /// The command line options.
    ///
    /// @param apis `v2`, `v3` or both
    /// @param etcd the etcd to start; by default the one on the PATH
    /// @param against the base URL of a running etcd without other writers; by default the fuzzer starts one
    /// @param lanes the number of concurrent pairs of servers; one with a given reference
    /// @param findings the number of differences after which to stop
    /// @param record the directory for the evidence of each explanation
    private record Options(
            List<String> apis,
            Optional<RealEtcd> etcd,
            Optional<String> against,
            int operations,
            long seed,
            int lanes,
            int findings,
            Optional<Path> record) {
        private static final int OPERATIONS = 5_000;
        private static final int LANES = 4;

        /// Parses a command line.
        ///
        /// @throws IllegalArgumentException naming the wrong argument
        static Options parse(String[] args) {
            BenchOptions given = new BenchOptions(
                    args,
                    "--api=v2,v3",
                    "--etcd=PROGRAM",
                    "--against=URL",
                    "--ops=N",
                    "--seed=S",
                    "--lanes=N",
                    "--findings=N",
                    "--record=DIRECTORY");
            Optional<String> against = given.text("--against").map(url -> url.replaceAll("/+$", ""));
            long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
            int lanes = Math.clamp(given.number("--lanes", LANES), 1, 64);
            Optional<RealEtcd> etcd = given.text("--etcd").map(Path::of).map(RealEtcd::at);
            if (etcd.isPresent() && (against.isPresent() || etcd.get().minor() < 4)) {
                throw new IllegalArgumentException("--etcd needs etcd 3.4 or later, and excludes --against");
            }
            List<String> served = etcd.map(RealEtcd::hasV2).orElse(true) ? List.of("v2", "v3") : List.of("v3");
            List<String> apis = given.list("--api", against.isPresent() ? List.of("v2") : served);
            if (!List.of("v2", "v3").containsAll(apis)) {
                throw new IllegalArgumentException("--api takes v2, v3 or v2,v3, not " + String.join(",", apis));
            }
            if (!served.containsAll(apis)) {
                throw new IllegalArgumentException("etcd 3.6 and later have no v2 API; use --api=v3");
            }
            if (against.isPresent() && apis.contains("v3")) {
                throw new IllegalArgumentException("--against works only with --api=v2; v3 needs a new etcd");
            }
            return new Options(
                    apis,
                    etcd,
                    against,
                    given.number("--ops", OPERATIONS),
                    given.number("--seed", seed, Long.MIN_VALUE, Long.MAX_VALUE),
                    against.isPresent() ? 1 : lanes,
                    Math.clamp(given.number("--findings", 1), 1, 1_000),
                    given.text("--record").map(Path::of));
        }
    }

    private Fuzz(PrintStream out, Options options) {
        this.out = out;
        this.options = options;
    }

    public static void main(String[] args) {
        try {
            System.exit(new Fuzz(System.out, Options.parse(args)).start() ? 0 : 1);
        } catch (IllegalArgumentException | IllegalStateException | IOException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        }
    }

    private boolean start() throws IOException {
        return (!options.apis().contains("v3") || V3Fuzz.run(out, etcd(), options.operations(), options.seed()))
                && (!options.apis().contains("v2") || compareV2());
    }

    private boolean compareV2() throws IOException {
        out.printf(
                "seed %d, %d operations against %s%n",
                options.seed(), options.operations(), options.against().orElseGet(() -> "etcd " + etcd().version()));
        long begun = System.nanoTime();
        int repeated = runLanes();
        if (options.record().isPresent()) {
            recorder.write(options.record().get());
        }
        if (findings.get() > 0) {
            return false;
        }
        out.printf(
                "took %d s; scripts repeated because this machine was too slow: %d%n",
                Duration.ofNanos(System.nanoTime() - begun).toSeconds(), repeated);
        out.println("explained differences: " + tally);
        out.printf("%d operations, no unexplained difference%n", options.operations());
        return true;
    }

    /// Returns the number of repeated scripts.
    private int runLanes() throws IOException {
        Path data = Files.createTempDirectory("muster-fuzz-");
        int repeated = 0;
        try (ExecutorService lanes = Executors.newFixedThreadPool(options.lanes())) {
            List<Future<Integer>> running = new ArrayList<>();
            for (int i = 0; i < options.lanes(); i++) {
                Path directory = data.resolve("lane" + i);
                running.add(lanes.submit(() -> runLane(directory)));
            }
            for (Future<Integer> lane : running) {
                repeated += lane.get();
            }
            return repeated;
        } catch (ExecutionException e) {
            throw new IOException(
                    e.getCause() == null ? e.getMessage() : e.getCause().getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            Directories.delete(data);
        }
    }

    private int runLane(Path data) throws IOException {
        String compat = "3." + (options.against().isPresent() ? 4 : Math.max(4, etcd().minor()));
        List<String> ours = List.of(Image.current().program("keyspace-server").toString(), "--compat", compat);
        try (StaticCluster member = StaticCluster.start(ours, data.resolve("muster"), 1)) {
            String base = member.client(0).base();
            if (options.against().isPresent()) {
                return runScripts(base, options.against().get());
            }
            try (StaticCluster reference = StaticCluster.start(etcd().command(), data.resolve("etcd"), 1)) {
                return runScripts(base, reference.client(0).base());
            }
        }
    }

    private int runScripts(String muster, String etcd) throws IOException {
        try (Server ours = new Server(muster);
                Server reference = new Server(etcd)) {
            ServerPair lane = new ServerPair(new Both<>(ours, reference), this::hear);
            while (findings.get() < options.findings()) {
                int number = nextScript.getAndIncrement();
                int steps = Math.min(SCRIPT_STEPS, options.operations() - number * SCRIPT_STEPS);
                if (steps <= 0) {
                    break;
                }
                List<Step> script = new Generator(options.seed(), number).script(steps);
                Optional<Finding> finding = lane.run(script, "/fuzz-" + options.seed() + "-" + number);
                finding.ifPresent(difference -> tell(difference, number));
                if ((number + 1) % SCRIPTS_PER_REPORT == 0) {
                    out.printf("%d operations%n", (number + 1) * SCRIPT_STEPS);
                }
            }
            return lane.repeated();
        }
    }

    private synchronized void tell(Finding finding, int script) {
        if (findings.incrementAndGet() <= options.findings()) {
            out.printf("script %d of seed %d is answered differently%n%s", script, options.seed(), finding.report());
        }
    }

    private void hear(List<Exchange> exchanges) {
        List<Difference> differences = Comparison.of(exchanges.getLast());
        if (!differences.isEmpty()) {
            recorder.offer(tally.count(differences), exchanges);
        }
    }

    private RealEtcd etcd() {
        return options.etcd()
                .or(RealEtcd::find)
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "no real etcd with a v2 API on the PATH (Debian: "
                                        + "apt-get install etcd-server); or name its executable with --etcd=PROGRAM, or a running one with --against=URL"));
    }
}
