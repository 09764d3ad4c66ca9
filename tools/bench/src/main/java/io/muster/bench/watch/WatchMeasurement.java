package io.muster.bench.watch;

import com.sun.management.UnixOperatingSystemMXBean;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/// The measurement of one server under one crowd.
///
/// @param count the number of concurrent watches
/// @param rounds the number of events for all watches
public record WatchMeasurement(WatchKind kind, int count, int rounds) {
    private static final int WRITES = 500;
    private static final int WARM_UP_WATCHES = 100;
    private static final int WARM_UP_ROUNDS = 100;
    private static final int FILES_TO_SPARE = 100;
    private static final int FILES_OF_HABIT = 5;
    private static final Duration RELEASE_LIMIT = Duration.ofSeconds(30);

    /// Measures a new server, since memory from an earlier crowd would hide the cost of this one.
    ///
    /// @param program the executable and its own flags
    /// @param folder the directory for data and logs
    public WatchFigures take(List<String> program, Path folder) throws IOException {
        try (StaticCluster server = StaticCluster.start(program, folder, 1);
                CrowdProcess crowd =
                        CrowdProcess.start(URI.create(server.client(0).base()))) {
            ServerStats sight = new ServerStats(server.process(0).pid(), server.client(0));
            warmUp(crowd, sight);
            return under(crowd, sight);
        }
    }

    private WatchFigures under(CrowdProcess crowd, ServerStats sight) throws IOException {
        OptionalDouble heapBefore = sight.liveHeapBytes();
        double residentBefore = sight.residentBytes();
        int filesBefore = sight.openFiles();

        Duration opened = crowd.open(kind, count);
        double resident = sight.residentBytes() - residentBefore;
        if (sight.watchers() != count) {
            throw new IllegalStateException("the server says that " + sight.watchers() + " watch, not " + count);
        }
        List<Duration> writes = writes(sight.client());
        OptionalDouble heapAfter = sight.liveHeapBytes();
        List<Duration> wakes = new ArrayList<>();
        double processorBefore = sight.processorMillis();
        for (int round = 0; round < rounds; round++) {
            wakes.add(crowd.wake());
            crowd.watchAgain(kind);
        }
        double processor = (sight.processorMillis() - processorBefore) / rounds;

        long left = System.nanoTime();
        crowd.leave();
        Eventually.await(
                "the server to let go of its watches",
                RELEASE_LIMIT,
                () -> sight.watchers() == 0 && sight.openFiles() <= filesBefore + FILES_OF_HABIT);
        Duration released = Duration.ofNanos(System.nanoTime() - left);
        OptionalDouble heap = heapAfter.isPresent() && heapBefore.isPresent()
                ? OptionalDouble.of((heapAfter.getAsDouble() - heapBefore.getAsDouble()) / count)
                : OptionalDouble.empty();
        return new WatchFigures(
                opened, resident / count, heap, wakes.stream().sorted().toList(), processor, writes, released);
    }

    // A few watches with many events compile the code, and use hardly any memory.
    private void warmUp(CrowdProcess crowd, ServerStats sight) throws IOException {
        writes(sight.client());
        crowd.open(kind, WARM_UP_WATCHES);
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            crowd.wake();
            crowd.watchAgain(kind);
        }
        crowd.leave();
        Eventually.await("the first watches to be gone", RELEASE_LIMIT, () -> sight.watchers() == 0);
    }

    private static List<Duration> writes(V2Client client) throws IOException {
        List<Duration> writes = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            long begun = System.nanoTime();
            if (!client.set("/elsewhere", "x").ok()) {
                throw new IllegalStateException("a write was rejected");
            }
            writes.add(Duration.ofNanos(System.nanoTime() - begun));
        }
        return writes.stream().sorted().toList();
    }

    /// Checks that a process may open enough files for this many watches.
    ///
    /// @throws IllegalArgumentException when it may not
    public static void requireFiles(int watches) {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            long most = system.getMaxFileDescriptorCount();
            int needed = watches + FILES_TO_SPARE;
            if (most < needed) {
                throw new IllegalArgumentException("a process may open " + most + " files here, " + needed
                        + " are needed; raise it with ulimit -n, or ask for fewer with --polls=N");
            }
        }
    }
}
