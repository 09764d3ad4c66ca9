package io.muster.bench.discovery;

import io.muster.bench.Directories;
import io.muster.bench.overload.SoakTest;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// The benchmark `./muster bench discovery`: new tokens and registrations a second, compared with the original.
/// It also measures the cost of a million tokens and of thousands of waiting nodes. On request, it runs a
/// service with little memory.
public final class DiscoveryBench {
    private DiscoveryBench() {}

    public static void main(String[] args) throws IOException {
        try {
            run(DiscoveryOptions.parse(args), System.out);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static void run(DiscoveryOptions options, PrintStream out) throws IOException {
        Files.createDirectories(options.directory());
        Path data = Files.createTempDirectory(options.directory(), "discovery-");
        String fileSystem = Files.getFileStore(data).type();
        if (fileSystem.equals("tmpfs")) {
            throw new IllegalArgumentException(
                    data + " is on a tmpfs, which is no disk; choose another directory with --dir=FOLDER");
        }
        out.printf(
                "file system %s, %d processors%n",
                fileSystem, Runtime.getRuntime().availableProcessors());
        try {
            for (String part : options.parts()) {
                Path folder = Files.createDirectories(data.resolve(part));
                switch (part) {
                    case "rate" -> new RateBench(options, out).measure(folder);
                    case "growth" -> new GrowthBench(options, out).measure(folder);
                    case "waiting" -> new WaitingNodesBench(options, out).measure(folder);
                    case "memory" -> new SoakTest(options.minutes(), out).measure(folder);
                    default ->
                        throw new IllegalArgumentException(
                                "unknown part " + part + "; there are rate, growth, waiting, memory");
                }
            }
        } finally {
            Directories.delete(data);
        }
    }
}
