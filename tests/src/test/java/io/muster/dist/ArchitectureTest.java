package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The house rules of `docs/ARCHITECTURE.md`, read off the sources.
class ArchitectureTest {
    private static final int LINES_MAX = 400;
    private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);
    private static final Pattern IMPORT = Pattern.compile("^import (?:static )?([\\w.]+)", Pattern.MULTILINE);
    private static final Pattern DATE =
            Pattern.compile("\\b(Instant\\.now|System\\.currentTimeMillis|Clock\\.system|LocalDateTime\\.now)");
    private static final Pattern CLOCK = Pattern.compile(DATE.pattern() + "|\\bSystem\\.nanoTime");

    private static final List<String> OF_ETCDCTL = List.of(
            "io.muster.keyspace.server.offline.",
            "io.muster.keyspace.server.bootstrap.SrvRecords",
            "io.muster.keyspace.server.tls.",
            "io.muster.keyspace.server.log.UnusableDataDir",
            "io.muster.keyspace.server.process.Reason");

    /// Which of our own packages a module may name; the arrows of the picture.
    private static final Map<String, List<String>> ARROWS = Map.ofEntries(
            Map.entry("keyspace", List.of("io.muster.keyspace")),
            Map.entry("keyspace-server", List.of("io.muster.keyspace", "io.muster.grpc")),
            Map.entry("grpc", List.of("io.muster.grpc")),
            Map.entry("discovery-server", List.of("io.muster.discovery", "io.muster.keyspace", "io.muster.grpc")),
            Map.entry("cloud-config", List.of("io.muster.cloudconfig")),
            Map.entry("node-agent", List.of("io.muster.agent", "io.muster.cloudconfig", "io.muster.keyspace.server")),
            Map.entry("etcdctl", List.of("io.muster.etcdctl", "io.muster.keyspace")),
            Map.entry("fleet", List.of("io.muster.fleet.", "io.muster.keyspace")),
            Map.entry(
                    "fleetctl",
                    List.of("io.muster.fleetctl", "io.muster.fleet.", "io.muster.etcdctl.http", "io.muster.keyspace")),
            Map.entry("fleetd", List.of("io.muster.fleetd", "io.muster.fleet.", "io.muster.keyspace")),
            Map.entry("locksmith", List.of("io.muster.locksmith", "io.muster.etcdctl", "io.muster.keyspace")),
            Map.entry(
                    "bench",
                    List.of(
                            "io.muster.bench",
                            "io.muster.etcdctl",
                            "io.muster.keyspace",
                            "io.muster.fleet.",
                            "io.muster.fleetd")));

    private static final Set<String> CLUSTER_WING = Set.of("keyspace", "keyspace-server", "discovery-server", "grpc");

    private final List<Source> sources = sources();

    private record Source(String module, String packageName, String name, String text, Set<String> imports) {
        boolean names(String prefix) {
            return imports.stream().anyMatch(i -> i.startsWith(prefix));
        }

        Stream<String> ownPackages() {
            return imports.stream()
                    .filter(name -> name.startsWith("io.muster."))
                    .map(name -> name.replaceFirst("\\.[A-Z].*", ""))
                    .filter(name -> !name.equals(packageName));
        }
    }

    @Test
    void modulesPointOnlyAlongTheArrows() {
        assertNone(source -> source.imports().stream()
                .filter(i -> i.startsWith("io.muster."))
                .anyMatch(i ->
                        ARROWS.getOrDefault(source.module(), List.of()).stream().noneMatch(i::startsWith)));
        assertNone(source ->
                List.of("keyspace", "fleet").contains(source.module()) && source.names("io.muster.keyspace.server"));
        // the command line reaches into data directories and PEM files, and nowhere else
        assertNone(source -> source.module().equals("etcdctl")
                && source.imports().stream()
                        .filter(i -> i.startsWith("io.muster.keyspace.server"))
                        .anyMatch(i -> OF_ETCDCTL.stream().noneMatch(i::startsWith)));
    }

    @Test
    void theEngineIsKnownInOnePackage() {
        assertEquals(Set.of("io.muster.keyspace.server.raft.engine"), packagesThatName("io.microraft"));
    }

    @Test
    void theGrpcLibraryIsKnownInOneModule() {
        assertNone(source -> !source.module().equals("grpc") && (source.names("io.grpc") || source.names("io.netty")));
    }

    @Test
    void yamlIsKnownInOnePackageOfEachWing() {
        assertEquals(Set.of("io.muster.cloudconfig", "io.muster.etcdctl"), packagesThatName("org.yaml"));
    }

    @Test
    void theHttpServerIsKnownAtTheEdges() {
        Set<String> packages = packagesThatName("org.eclipse.jetty");
        packages.addAll(packagesThatName("io.javalin"));
        packages.removeIf(name -> name.startsWith("io.muster.discovery")
                || name.startsWith("io.muster.grpc")
                || name.equals("io.muster.fleetd.api"));
        packages.removeAll(Stream.of("api", "console", "page", "web", "webclient", "peer", "proxy", "tls", "v04")
                .map(room -> "io.muster.keyspace.server." + room)
                .toList());
        assertEquals(Set.of(), packages);
    }

    /// Whoever reads one package needs no other that needs it in turn.
    @Test
    void packagesPointOneWay() {
        Map<String, Set<String>> named = sources.stream()
                .collect(Collectors.groupingBy(
                        Source::packageName,
                        TreeMap::new,
                        Collectors.flatMapping(Source::ownPackages, Collectors.toCollection(TreeSet::new))));
        // What names nothing that is left over is in no circle.
        while (named.values().removeIf(Set::isEmpty)) {
            named.forEach((from, to) -> to.removeIf(name -> name.equals(from) || !named.containsKey(name)));
        }
        assertEquals(Map.of(), named);
    }

    /// Who reads of a `Snapshot` must not have to ask which one.
    @Test
    void theClusterWingHasEachNameOnce() {
        List<String> names = sources.stream()
                .filter(source -> CLUSTER_WING.contains(source.module()))
                .map(Source::name)
                .filter(name -> !name.equals("package-info.java"))
                .map(name -> name.replace(".java", ""))
                .sorted()
                .toList();
        Set<String> once = new TreeSet<>();
        assertEquals(List.of(), names.stream().filter(name -> !once.add(name)).toList());
        assertEquals(
                List.of(),
                names.stream().filter(name -> once.contains(name + "s")).toList());
    }

    @Test
    void theCoresOnlyCompute() {
        List<String> io = List.of("java.io.File", "java.nio.file", "java.net.", "java.nio.channels");
        // a URI is a value: it reaches for nothing
        List<String> values = List.of("java.net.URI", "java.net.URISyntaxException");
        assertNone(source -> isCore(source)
                && source.imports().stream().filter(i -> !values.contains(i)).anyMatch(i -> io.stream()
                        .anyMatch(i::startsWith)));
        assertNone(source -> isCore(source) && CLOCK.matcher(source.text()).find());
        assertNone(source -> isCore(source) && source.text().contains("new Thread("));
    }

    /// Somebody may set a machine's clock; its units and leases must not notice.
    @Test
    void fleetdMeasuresTimeWithoutTheDate() {
        // the time of its start, which it only shows
        assertNone(source -> source.module().equals("fleetd")
                && !source.name().equals("EngineCounts.java")
                && DATE.matcher(source.text()).find());
    }

    @Test
    void filesHoldOneIdeaEach() {
        assertNone(source -> source.text().lines().count() > LINES_MAX);
    }

    @Test
    void everyPackageSaysWhatItHolds() {
        Set<String> told = sources.stream()
                .filter(source -> source.name().equals("package-info.java"))
                .map(Source::packageName)
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> all = sources.stream().map(Source::packageName).collect(Collectors.toCollection(TreeSet::new));
        assertEquals(all, told);
    }

    /// The formatter breaks lines of documentation that are too long, and goes on with a plain comment.
    @Test
    void documentationIsNotCutOff() {
        Pattern cutOff = Pattern.compile("(?m)^ *+///.*\\n *+//[^/]");
        assertNone(source -> cutOff.matcher(source.text()).find());
    }

    @Test
    void nothingIsLeftForLater() {
        Pattern marker = Pattern.compile("\\b(TODO|FIXME|XXX)\\b");
        assertNone(source -> marker.matcher(source.text()).find());
    }

    private static boolean isCore(Source source) {
        return List.of("keyspace", "cloud-config", "fleet").contains(source.module());
    }

    private Set<String> packagesThatName(String prefix) {
        return sources.stream()
                .filter(source -> source.names(prefix))
                .map(Source::packageName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void assertNone(Predicate<Source> broken) {
        List<String> found = sources.stream()
                .filter(broken)
                .map(source -> source.module() + ": " + source.packageName() + "/" + source.name())
                .toList();
        assertEquals(List.of(), found);
    }

    private static List<Source> sources() {
        Path top = Path.of(System.getProperty("muster.sources", ".."));
        try (Stream<Path> files = Files.walk(top)) {
            List<Source> found = files.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> file.toString().contains("/src/main/java/"))
                    .map(file -> source(top, file))
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalStateException("no sources below " + top.toAbsolutePath());
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Source source(Path top, Path file) {
        try {
            String text = Files.readString(file);
            Matcher packageName = PACKAGE.matcher(text);
            if (!packageName.find()) {
                throw new IllegalStateException(file + " has no package");
            }
            Set<String> imports = new TreeSet<>();
            Matcher each = IMPORT.matcher(text);
            while (each.find()) {
                imports.add(each.group(1));
            }
            return new Source(
                    top.relativize(file).getName(0).toString(),
                    packageName.group(1),
                    file.getFileName().toString(),
                    text,
                    imports);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
