package io.muster.dist;

import io.muster.embedded.MusterCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A program that starts and closes 100 clusters, and fails if they leave something behind. It needs a JVM of its
/// own with a fixed, pre-touched heap, so that growth of the RSS is native memory.
final class EmbeddedHost {
    private static final int WARM_UPS = 20;
    private static final int ROUNDS = 100;
    /// For compiled code.
    private static final long TOLERATED_KB = 24 << 10;

    private record Usage(long threads, long descriptors, long files, long heapKb, long residentKb) {
        boolean isWithin(Usage before) {
            return threads <= before.threads + 2
                    && descriptors <= before.descriptors
                    && files == before.files
                    && heapKb < before.heapKb + 4096
                    && residentKb < before.residentKb + TOLERATED_KB;
        }
    }

    private EmbeddedHost() {}

    public static void main(String[] args) throws Exception {
        Map<Object, Object> properties = Map.copyOf(System.getProperties());
        cycle(WARM_UPS);
        usage();
        Usage before = usage();
        cycle(ROUNDS);
        Usage after = usage();
        for (int i = 0; i < 30 && !after.isWithin(before); i++) {
            after = usage();
        }
        Set<Object> added = new HashSet<>(System.getProperties().keySet());
        added.removeAll(properties.keySet());
        // The JDK sets this one at the first use of the default time zone.
        added.remove("user.timezone");
        System.out.println(before + "\n" + after + "\nnew properties: " + added);
        if (!after.isWithin(before) || !added.isEmpty()) {
            throw new IllegalStateException("the clusters have left something behind");
        }
    }

    private static void cycle(int rounds) throws IOException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            try (MusterCluster cluster = MusterCluster.builder()
                            .members(round % 10 == 9 ? 3 : 1)
                            .flags("--log-level=warn")
                            .start();
                    HttpClient http = HttpClient.newHttpClient()) {
                URI url = cluster.leader().clientUrl();
                for (String path : List.of("/v2/keys", "/metrics", "/muster/doctor", "/")) {
                    var request = HttpRequest.newBuilder(url.resolve(path))
                            .header("Accept", "text/html,*/*")
                            .build();
                    if (http.send(request, HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            >= 400) {
                        throw new IOException(request + " has failed");
                    }
                }
                Process put = new ProcessBuilder(
                                "etcdctl",
                                "--endpoints=" + url,
                                "--dial-timeout=60s",
                                "--command-timeout=60s",
                                "put",
                                "key",
                                "x".repeat(100_000))
                        .inheritIO()
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
                if (put.waitFor() != 0) {
                    throw new IOException("the put has failed");
                }
            }
        }
    }

    private static Usage usage() throws IOException, InterruptedException {
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10;
        Thread.sleep(1500);
        long pages =
                Long.parseLong(Files.readString(Path.of("/proc/self/statm")).split(" ", -1)[1]);
        return new Usage(
                count("/proc/self/task"),
                count("/proc/self/fd"),
                count(System.getProperty("java.io.tmpdir")),
                heap,
                pages * 4);
    }

    private static long count(String directory) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(directory))) {
            return files.count();
        }
    }
}
