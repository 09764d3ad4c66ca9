package io.muster.bench.overload;

import io.muster.bench.Directories;
import io.muster.bench.Latencies;
import io.muster.testing.WireClient;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The overload test of a discovery service. It measures normal clients during floods, and checks that no
/// waiting node loses its connection. The service has its default limits, and the memory of a [CappedService].
final class DiscoveryOverload {
    private static final int WAITING = 50;
    private static final int PATHS_EACH = 100;

    private final Duration each;
    private final PrintStream out;
    private int phase;

    private DiscoveryOverload(Duration each, PrintStream out) {
        this.each = each;
        this.out = out;
    }

    private interface Flood {
        FloodProcess start(URI service) throws IOException;
    }

    /// Runs the test, and prints the results.
    ///
    /// @param each the length of each flood
    /// @param directory the directory for the service's data
    /// @throws IllegalStateException when a normal client is rejected or loses its connection
    static void run(Duration each, Path directory, PrintStream out) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        Path folder = Files.createTempDirectory(directory, "overload-discovery-");
        try {
            new DiscoveryOverload(each, out).run(folder);
        } finally {
            Directories.delete(folder);
        }
    }

    private void run(Path folder) throws IOException, InterruptedException {
        try (CappedService service = CappedService.start(folder)) {
            out.println("discovery service, " + CappedService.OPTIONS);
            String token;
            try (WireClient first = WireClient.from("127.2.1.3", service.url())) {
                token = BootstrapClients.newToken(first);
            }
            List<WireClient> waiting = new ArrayList<>();
            try {
                for (int i = 0; i < WAITING; i++) {
                    WireClient caller = WireClient.from("127.2.0." + (i + 1), service.url());
                    caller.sendGet(token + "?wait=true&recursive=true&waitIndex=1", Map.of());
                    waiting.add(caller);
                }
                List<String> registered = new ArrayList<>();
                founders(service).work(each);
                Latencies quiet = founders(service).work(each).latencies();
                out.println("quiet: " + quiet);
                flood("connections", service, quiet, registered, common(FloodKind.CONNECTIONS, 25_000));
                flood("slow heads", service, quiet, registered, common(FloodKind.SLOW_HEADS, 2_000));
                flood("bodies of 50 MB", service, quiet, registered, common(FloodKind.BODIES, 16));
                flood("seekers of tokens", service, quiet, registered, own(SeekerFlood.Kind.NEW_TOKENS, 2_000));
                flood("waits", service, quiet, registered, own(SeekerFlood.Kind.WAITS, 10_000));
                try (WireClient last = WireClient.from("127.2.1.1", service.url())) {
                    BootstrapClients.put(last, token + "/a1", "n1=http://10.0.0.1:2380")
                            .required();
                    for (WireClient each : waiting) {
                        each.answer("GET").required();
                    }
                }
                requireAll(registered, service);
                out.println(WAITING + " nodes waited throughout and got their event, " + registered.size()
                        + " registrations are there");
                out.println(service.memory());
                out.println("refused, by limit: " + refusals(service));
            } finally {
                for (WireClient caller : waiting) {
                    caller.close();
                }
            }
        }
    }

    // The addresses change, since each has a limit of requests a second.
    private static void requireAll(List<String> paths, CappedService service) throws IOException {
        for (int from = 0; from < paths.size(); from += PATHS_EACH) {
            try (WireClient reader = WireClient.from("127.2.2." + (1 + from / PATHS_EACH), service.url())) {
                for (String path : paths.subList(from, Math.min(paths.size(), from + PATHS_EACH))) {
                    reader.exchange("GET", path).required();
                }
            }
        }
    }

    // The addresses change, since each has a limit of tokens an hour.
    private BootstrapClients founders(CappedService service) {
        return new BootstrapClients(service.url(), "127.3." + phase++ + ".");
    }

    private static Flood common(FloodKind kind, int clients) {
        return service -> FloodProcess.start(service, kind, clients, FloodProcess.LOWEST_PRIORITY);
    }

    private static Flood own(SeekerFlood.Kind kind, int clients) {
        return service ->
                FloodProcess.start(SeekerFlood.class, service, kind.name(), clients, FloodProcess.LOWEST_PRIORITY);
    }

    private void flood(String what, CappedService service, Latencies quiet, List<String> registered, Flood flood)
            throws IOException, InterruptedException {
        try (FloodProcess process = flood.start(service.url())) {
            BootstrapClients.Result result = founders(service).work(each);
            registered.addAll(result.registered());
            double ratio = (double) result.latencies().percentile(99).toNanos()
                    / quiet.percentile(99).toNanos();
            out.printf(Locale.ROOT, "%s (%s): %s, p99 %.1f× quiet%n", what, process.end(), result.latencies(), ratio);
        }
    }

    private static String refusals(CappedService service) throws IOException {
        try (WireClient caller = WireClient.from("127.2.1.2", service.url())) {
            return caller.exchange("GET", "/metrics")
                    .body()
                    .lines()
                    .filter(line -> line.matches("muster_(limit_refused|discovery_refused_requests)_total.*"))
                    .map(line -> line.substring(line.indexOf('=') + 1).replace("}", ""))
                    .collect(Collectors.joining(", "));
        }
    }
}
