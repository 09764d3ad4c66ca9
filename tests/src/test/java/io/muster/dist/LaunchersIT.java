package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.muster.bench.Image;
import io.muster.bench.StaticCluster;
import io.muster.bench.V2Client;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.PutRequest;
import io.muster.testing.Eventually;
import io.muster.testing.Ports;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class LaunchersIT {
    // in this mode a JVM whose archive cannot be used does not start
    private static final String TELL_CLASSES = "-Xshare:on -Xlog:class+load:file=classes";
    // The JVM loads all classes of the archive, so only their initialization shows which ones a program uses.
    private static final String TELL_USE = TELL_CLASSES + " -Xlog:class+init:file=initialized";
    private static final Pattern V3_CLASS =
            Pattern.compile("[ '](com.google.protobuf|org.rocksdb|io.grpc|io.netty|io.muster.(mvcc|grpc))[./]");

    private final Image image = Image.current();

    @TempDir
    private Path directory;

    @Test
    void worksFromAnyDirectoryThroughALinkToALink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("etcd"), image.program("etcd"));
        Path second = Files.createSymbolicLink(directory.resolve("my etcd"), link);

        Command version = Command.run(directory, second.toString(), "--version");

        assertEquals(0, version.exitCode(), version.errors());
        assertTrue(version.output().startsWith("etcd Version: "), version.output());
    }

    @Test
    void anotherCollectorReplacesTheDefault() {
        Command version = Command.run(
                directory,
                Map.of("MUSTER_JAVA_OPTS", "-XX:+UseG1GC -Xlog:gc"),
                List.of(image.program("etcd").toString(), "--version"));

        assertEquals(0, version.exitCode(), version.toString());
        assertTrue(version.output().contains("Using G1"), version.output());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseSerialGC -XX:MaxRAM=256m -Xshare:on",
                "-XX:+UseSerialGC -Xms64m -Xshare:on",
                "-XX:+UseSerialGC -Xms8m",
                "-XX:+UseSerialGC -Xms8388608",
                "-XX:+UseSerialGC -Xmx14m",
                "-XX:+UseSerialGC -XX:MaxHeapSize=14m",
                "-XX:+UseSerialGC -Xms64m -Xmx256m -Xmn60m",
                "-XX:+UseSerialGC -XX:MinHeapSize=8m -XX:MaxRAM=512m",
                "-XX:-UseParallelGC -XX:MaxRAM=512m -XX:ActiveProcessorCount=1 -Xshare:on",
                "-XX:MaxRAM=128m -Xshare:on"
            })
    void aSmallInitialHeapDoesNotPreventTheStart(String options) {
        Command version = Command.run(
                directory,
                Map.of("MUSTER_JAVA_OPTS", options),
                List.of(image.program("etcd").toString(), "--version"));

        assertEquals(0, version.exitCode(), version.toString());
    }

    @Test
    void checkConfigReadsTheFileAndMayUseGrpc() throws IOException {
        Files.writeString(directory.resolve("etcd.yml"), "name: from-file");
        Map<String, String> variables =
                Map.of("ETCD_CONFIG_FILE", "etcd.yml", "MUSTER_JAVA_OPTS", "-XshowSettings:properties");

        Command check =
                Command.run(directory, variables, List.of(image.program("etcd").toString(), "--check-config"));

        assertEquals(0, check.exitCode(), check.toString());
        assertTrue(check.output().startsWith("member from-file: "), check.output());
        assertTrue(check.errors().contains("/lib/grpc/"), "the file may hold a discovery token");
        assertFalse(Files.exists(directory.resolve("from-file.etcd")));
    }

    @Test
    void etcdctlNamesTheRemedyWhenItsHeapIsTooSmall() throws IOException {
        Files.writeString(directory.resolve("large.json"), "{\"a\": \"" + "x".repeat(12 << 20) + "\"}");

        Command run = Command.run(
                directory,
                Map.of("MUSTER_JAVA_OPTS", "-Xmx16m"),
                List.of(image.program("etcdctl").toString(), "--endpoints=http://127.0.0.1:1", "import", "large.json"));

        assertEquals(1, run.exitCode(), run.toString());
        assertTrue(run.errors().startsWith("Error: the data does not fit in a heap of "), run.errors());
    }

    @Test
    void aCopySaysWhatToDoWhereThePackageIsNotInstalled() throws IOException {
        Path folder = Files.createDirectories(directory.resolve("local/bin"));
        for (String name : List.of("etcd", "etcdctl", "node-agent", "discovery-server")) {
            Path copy = Files.copy(image.program(name), folder.resolve(name));
            Command run = Command.run(directory, copy.toString(), "--version");
            boolean installed = Files.exists(Path.of("/opt/muster"));
            assertEquals(installed ? 0 : 1, run.exitCode(), run.errors());
            assertEquals(!installed, run.errors().startsWith(copy + " is a copy; put a link to the original there"));
        }
    }

    @Test
    void everyProgramTellsItsVersionOrUsage() {
        for (String name : List.of(
                "keyspace-server",
                "etcd",
                "etcdctl",
                "node-agent",
                "fleetctl",
                "fleetd",
                "locksmithctl",
                "locksmithd")) {
            Command version = Command.run(directory, image.program(name).toString(), "--version");
            assertEquals(0, version.exitCode(), name + ": " + version.errors());
            assertFalse(version.output().isBlank(), name);
        }
    }

    @Test
    void everyProgramStartsFromAnArchiveThatFits() throws IOException {
        for (List<String> line : List.of(
                List.of("keyspace-server", "--version"),
                List.of("etcdctl", "--version"),
                List.of("fleetctl", "--version"),
                List.of("locksmithctl", "--version"),
                List.of("fleetd", "--version"),
                List.of("node-agent", "explain", "hostname"))) {
            List<String> command = new ArrayList<>(line);
            command.set(0, image.program(line.getFirst()).toString());
            Command run = Command.run(directory, Map.of("MUSTER_JAVA_OPTS", TELL_CLASSES), command);

            assertEquals(0, run.exitCode(), line + ": " + run.output() + run.errors());
            requireReady(95);
        }
    }

    /// Unit tests run with every library; the launcher passes only a few.
    @Test
    void etcdctlClassPathSufficesForStoreFiles() throws IOException {
        Files.writeString(directory.resolve("store.json"), "{\"Root\":{\"Children\":{\"a\":{\"Value\":\"1\"}}}}");
        String etcdctl = image.program("etcdctl").toString();
        try (StaticCluster cluster =
                StaticCluster.start(List.of(image.program("etcd").toString()), directory, 1)) {
            MemberWaits.published(cluster);
            String endpoint = "--endpoints=" + cluster.clientUrl(0);
            Command imported = Command.run(
                    directory,
                    etcdctl,
                    endpoint,
                    "--timeout=20s",
                    "--total-timeout=30s",
                    "import",
                    "--snap=store.json");

            assertEquals(0, imported.exitCode(), imported.toString());
            assertEquals(
                    "1",
                    cluster.client(0).get("/v2/keys/a").json().at("/node/value").asText());
        }
    }

    @Test
    void anArchiveThatDoesNotFitIsPassedOverInSilence() throws IOException {
        Path home = Files.createDirectories(directory.resolve("an image"));
        Files.createSymbolicLink(home.resolve("lib"), image.home().resolve("lib"));
        Files.createSymbolicLink(home.resolve("launch"), image.home().resolve("launch"));
        Files.createDirectories(home.resolve("bin"));
        Path program = Files.copy(image.program("keyspace-server"), home.resolve("bin/keyspace-server"));
        Files.writeString(
                Files.createDirectories(home.resolve("cds")).resolve("servers.jsa"), "the work of another JVM");

        Command version = Command.run(directory, program.toString(), "--version");

        assertEquals(0, version.exitCode(), version.errors());
        assertTrue(version.output().startsWith("etcd Version: "), version.output());
        assertEquals("", version.errors());
    }

    @Test
    void memberStartsWithADamagedAotCacheAndWithOptionsThatExcludeOne() throws IOException {
        Path home = directory.resolve("image");
        Files.createDirectories(home.resolve("bin"));
        Files.createSymbolicLink(home.resolve("lib"), image.home().resolve("lib"));
        Files.createSymbolicLink(home.resolve("launch"), image.home().resolve("launch"));
        Path program = Files.copy(image.program("keyspace-server"), home.resolve("bin/keyspace-server"));
        Path cds = Files.createDirectories(home.resolve("cds"));
        Files.writeString(cds.resolve("member-1.aot"), "not a cache");

        Files.writeString(cds.resolve("build-id"), "1\n");
        assertTrue(usesAotCache(program, ""));
        Path file = Files.writeString(directory.resolve("options"), "-Xshare:auto\n");
        for (String option : List.of(
                "-Xshare:auto", "-XX:+UseSerialGC", "-XX:AOTMode=off", "@" + file, "-XX:VMOptionsFile=" + file)) {
            assertFalse(usesAotCache(program, option), option);
        }
        Command last = Command.run(
                directory, Map.of("_JAVA_OPTIONS", "-Xshare:off"), List.of(program.toString(), "--version"));
        assertEquals(0, last.exitCode(), last.output());
        Files.writeString(cds.resolve("build-id"), "2\n");
        assertFalse(usesAotCache(program, ""), "the cache of another build");
    }

    private boolean usesAotCache(Path program, String option) {
        Command version = Command.run(
                directory,
                Map.of("MUSTER_JAVA_OPTS", "-XX:+PrintCommandLineFlags " + option),
                List.of(program.toString(), "--version"));
        assertEquals(0, version.exitCode(), version.errors());
        assertTrue(version.output().contains("etcd Version: "), version.output());
        assertEquals("", version.errors());
        return version.output().contains("-XX:AOTCache=");
    }

    @Test
    void theCallersPidIsTheServersAndSigtermStopsItCleanly() throws IOException {
        int port = Ports.free(2);
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + (port + 1);
        try (ServerProcess server = ServerProcess.start(
                "lone",
                directory,
                Map.of("MUSTER_JAVA_OPTS", TELL_USE),
                List.of(
                        image.program("keyspace-server").toString(),
                        "--listen-client-urls",
                        client,
                        "--advertise-client-urls",
                        client,
                        "--listen-peer-urls",
                        peer,
                        "--initial-advertise-peer-urls",
                        peer,
                        "--initial-cluster",
                        "default=" + peer))) {
            V2Client asked = new V2Client(client);
            Eventually.await("the lone member to be healthy", asked::healthy);
            ProcessHandle handle = ProcessHandle.of(server.pid()).orElseThrow();

            assertTrue(handle.info().command().orElse("").endsWith(java()), handle.info() + "");
            assertEquals(List.of(), handle.children().toList());
            assertTrue(asked.set("/a", "1").ok());
            assertFalse(mapped(server).contains("librocksdbjni"));
            assertEquals(0, server.stop(), server.output());
        }
        requireReady(93);
        requireNoUseOfV3();
    }

    @Test
    void v2PagesOfTheConsoleUseNothingOfV3() throws IOException {
        Path classes = directory.resolve("classes");
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=-XX:TieredStopAtLevel=1 " + TELL_USE,
                image.program("etcd2").toString());
        try (StaticCluster cluster = StaticCluster.start(program, directory, 1)) {
            assertTrue(cluster.client(0).set("/a", "1").ok());
            for (String path : List.of("/", "/keys", "/keys/a", "/log-in")) {
                URLConnection page =
                        URI.create(cluster.clientUrl(0) + path).toURL().openConnection();
                page.setRequestProperty("Accept", "text/html");
                page.setRequestProperty("User-Agent", "a browser");
                try (InputStream body = page.getInputStream()) {
                    assertTrue(new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("v3 keys"), path);
                }
            }
        }
        assertTrue(Files.readString(classes).contains("console.KeyPages"));
        assertFalse(Files.readString(classes).contains("org.conscrypt."), "only for TLS");
        assertFalse(Files.readString(classes).contains("/lib/backup/"));
        requireNoUseOfV3();
    }

    @Test
    void aMemberTakesItsV3ClassesFromTheArchive() throws IOException {
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=" + TestJvm.FAST_START + " -XX:ParallelGCThreads=1 " + TELL_USE,
                image.program("etcd").toString());
        try (StaticCluster cluster = StaticCluster.start(program, directory, 1);
                V3Channel channel = V3Channel.plain(cluster.clientUrl(0), Duration.ofSeconds(60))) {
            PutRequest put =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
            assertInstanceOf(V3Channel.Reply.Response.class, channel.call(put).join());
        }

        int used = v3Lines("initialized").size();
        List<String> fromJars = v3Lines("classes").stream()
                .filter(line -> line.contains("source: file:"))
                .toList();
        assertTrue(used > 500, "only " + used + " classes of v3 were initialized");
        assertTrue(fromJars.size() < used / 10, "./muster train makes the lists in dist/cds anew: " + fromJars);
    }

    @Test
    void theServersArchiveFitsEveryLauncherThatUsesIt() throws IOException {
        for (String name : List.of("discovery-server", "node-agent")) {
            Command run = Command.run(
                    directory,
                    Map.of("MUSTER_JAVA_OPTS", TELL_CLASSES),
                    List.of(image.program(name).toString(), "--help"));

            assertTrue((run.output() + run.errors()).contains("Usage: " + name), run.toString());
            requireReady(93);
        }
    }

    @Test
    void rocksDbIsLoadedInPlaceWithoutATemporaryDirectory() throws IOException {
        List<String> program = List.of(
                "env",
                "MUSTER_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=/proc",
                image.program("etcd").toString());
        try (StaticCluster cluster = StaticCluster.start(program, directory, 1)) {
            GatewayCheck.put(cluster.client(0));
            GatewayCheck.get(cluster.client(0));

            String mapped = mapped(cluster.process(0));
            assertTrue(mapped.contains(image.home().toRealPath() + "/lib/rocksdb/librocksdbjni"), mapped);
            assertFalse(
                    cluster.process(0).output().contains("WARNING:"),
                    cluster.process(0).output());
        }
    }

    private static String mapped(ServerProcess process) throws IOException {
        return Files.readString(Path.of("/proc/" + process.pid(), "maps"));
    }

    private void requireNoUseOfV3() throws IOException {
        assertEquals(List.of(), v3Lines("initialized"), "a member that is used only for v2 initializes nothing of v3");
        assertEquals(
                List.of(),
                v3Lines("classes").stream()
                        .filter(line -> !line.contains("source: shared objects file"))
                        .toList());
    }

    private List<String> v3Lines(String log) throws IOException {
        return Files.readAllLines(directory.resolve(log)).stream()
                .filter(V3_CLASS.asPredicate())
                .toList();
    }

    /// Of the classes that a program used so many percent came ready-made from its archive.
    private void requireReady(int percent) throws IOException {
        List<String> classes = Files.readAllLines(directory.resolve("classes"));
        long ready = classes.stream()
                .filter(line -> line.contains("source: shared objects file"))
                .count();
        assertTrue(
                ready * 100 >= (long) classes.size() * percent,
                "only " + ready + " of " + classes.size()
                        + " classes were in the archive: ./muster train makes the lists in dist/cds anew");
    }

    // a JDK whose modules are a package of their own, and not installed, links no runtime
    private String java() {
        Path runtime = image.home().resolve("runtime/bin/java");
        return Files.exists(runtime) ? runtime.toString() : "/java";
    }
}
