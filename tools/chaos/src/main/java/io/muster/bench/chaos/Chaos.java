package io.muster.bench.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The fault test `./muster chaos`: it checks that a cluster keeps its acknowledged writes under all faults.
///
/// Exit codes: 0 no violation, 1 violations, 2 an invalid or impossible run.
public final class Chaos {
    private static final int INTERRUPTED = 130;

    private Chaos() {}

    public static void main(String[] args) {
        int exitCode;
        try {
            exitCode = run(ChaosOptions.parse(args));
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            exitCode = 2;
        } catch (Exception e) {
            System.err.println("the run could not be made: " + e);
            exitCode = 2;
        }
        Runtime.getRuntime().halt(exitCode);
    }

    private static int run(ChaosOptions options) throws Exception {
        Network network = options.loopback()
                ? LoopbackNetwork.open(options.members())
                : NamespaceNetwork.orLoopback(options.members());
        StaleDirectories.sweep(options.data());
        Path directory = Files.createTempDirectory(options.data(), StaleDirectories.prefix());
        try (ChaosCluster cluster = ChaosCluster.build(directory, network, options.members(), options.plants())) {
            // Ctrl-C must clean up, too. Clients that go on would delay the end for ever.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> endEarly(cluster), "clean-up"));
            int exitCode = options.recipes()
                    ? new RecipesRun(System.out, options, cluster).toItsEnd()
                    : new ChaosRun(System.out, options, cluster).toItsEnd();
            if (exitCode != 0 && options.plants().isEmpty()) {
                keep(directory, options);
            }
            return exitCode;
        }
    }

    private static void endEarly(ChaosCluster cluster) {
        cluster.close();
        Runtime.getRuntime().halt(INTERRUPTED);
    }

    private static void keep(Path directory, ChaosOptions options) throws IOException {
        Path evidence = Files.createTempDirectory(options.data(), "muster-seed-" + options.seed() + "-");
        // The images contain the data of mounted volumes.
        SystemCommand.run(
                "sh",
                "-c",
                "cd \"$0\" && tar -c --exclude='*.img' . | tar -x -C \"$1\"",
                directory.toString(),
                evidence.toString());
        System.out.println("logs and data of the members are kept in " + evidence);
    }
}
