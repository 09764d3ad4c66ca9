package io.muster.bench;

import static java.util.Objects.requireNonNull;

import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.ConstantPool;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// The recording of classes that the image's programs load and resolve, in `dist/cds/*.list`. The build makes
/// class-data archives from these lists (JEP 483). One member bootstraps with two others and rejoins them, another
/// founds a cluster and restarts from a snapshot, and both serve v2 and v3; a third uses TLS. etcdctl runs its verbs,
/// node-agent checks a file, and fleetctl asks fleetd.
///
/// The lists are sources, because a JVM's recording depends on the timing of its threads, and builds must be
/// reproducible. An outdated list only makes programs start more slowly.
final class TrainingRun {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<String> COMMANDS = List.of(
            "mkdir /rehearsal",
            "set /rehearsal/a 1",
            "-o json set --ttl 100 /rehearsal/a 2",
            "get /rehearsal/a",
            "-o extended get --quorum /rehearsal/a",
            "update /rehearsal/a 3",
            "mk --in-order /rehearsal/queue 4",
            "ls --sort --recursive -p /rehearsal",
            "watch --after-index 1 --recursive /",
            "rm --with-value 3 /rehearsal/a",
            "rm --recursive /rehearsal",
            "member list",
            "cluster-health",
            "--version");
    private static final List<String> V3_COMMANDS = List.of(
            "get /rehearsal --prefix",
            "put /rehearsal/a 1",
            "--user=nobody:none get --prefix /rehearsal -w json",
            "get /rehearsal/a -w fields",
            "del /rehearsal/a",
            "lease grant 60",
            "lock -w simple /rehearsal true",
            "member list -w table",
            "endpoint health",
            "endpoint status -w json",
            "version");
    // What Kubernetes asks for, on the key /rehearsal.
    private static final String KEY = "\"key\":\"L3JlaGVhcnNhbA==\"";
    private static final List<Map.Entry<String, String>> GATEWAY_CALLS = List.of(
            Map.entry("kv/txn", transaction("EQUAL")),
            Map.entry("kv/txn", transaction("GREATER")),
            Map.entry("kv/range", "{" + KEY + ",\"range_end\":\"MA==\",\"limit\":500}"),
            Map.entry("kv/range", "{" + KEY + ",\"range_end\":\"MA==\",\"count_only\":true}"),
            Map.entry("maintenance/status", "{}"));
    private static final String DOCUMENT = """
            #cloud-config
            hostname: trained
            hostnam: misspelt
            ssh_authorized_keys:
              - ssh-ed25519 AAAA me
            coreos:
              etcd2:
                discovery: https://discovery.example/0123
                advertise-client-urls: http://$private_ipv4:2379
                listen-client-urls: "http://0.0.0.0:2379"
                heartbeat-interval: 100
                debug: off
              units:
                - name: web.service
                  command: start
                  enable: true
                  content: |
                    [Unit]
                    After=docker.service
            users:
              - {name: joe, groups: [docker], homedir: 7}
            write_files:
              - {path: /etc/motd, permissions: "0644", owner: root, encoding: b64, content: aGVsbG8=}
            """;

    /// Classes whose entries are recorded completely. An archive also depends on what the JVM has resolved while
    /// it dumps. Its map of jars is keyed by file numbers, and contains lists or trees as these fall. Both forms
    /// are therefore always recorded.
    private static final List<String> WHOLE = List.of("java/util/HashMap", "java/util/HashMap$TreeNode");

    private static final int CLIENTS = 8;
    private static final int ROUNDS = 250;

    private TrainingRun() {}

    /// Trains the programs of [Image#current]. They must have no archives yet, since a JVM does not record
    /// classes from an archive.
    ///
    /// @param args the directory for the lists
    public static void main(String[] args) throws IOException {
        Path lists = Files.createDirectories(Path.of(args[0]).toAbsolutePath());
        Path data = Files.createTempDirectory("muster-training-");
        List<String> server = List.of(Image.current().program("keyspace-server").toString());
        try (StaticCluster cluster = StaticCluster.start(recorded(server, "initial-%p"), data, 3)) {
            Path initial = data.resolve("initial-pid" + cluster.process(0).pid() + ".list");
            cluster.become(server);
            load(cluster.client(0));
            rehearse(cluster.clientUrl(0), data);
            check(data);
            List<Path> fleet = new FleetTraining(cluster.clientUrl(0), data).run();
            cluster.process(0).stop();
            rehearseV3(cluster.clientUrl(1), data);
            cluster.restart(0, record("rejoined"));
            serve(cluster, data);
            found(
                    List.of(Image.current().program("etcd").toString(), "--snapshot-count=1000"),
                    data.resolve("founder"));
            secure(server, data.resolve("secured"));
            write(
                    lists.resolve("servers.list"),
                    data.resolve("secured/secured.list"),
                    initial,
                    data.resolve("rejoined.list"),
                    data.resolve("founder/founder.list"),
                    data.resolve("founder/restarted.list"));
            write(lists.resolve("etcdctl.list"), data.resolve("etcdctl.list"));
            write(lists.resolve("etcdctl-v3.list"), data.resolve("etcdctl-v3.list"));
            write(lists.resolve("check.list"), data.resolve("check.list"));
            write(lists.resolve("fleet.list"), fleet.toArray(Path[]::new));
        } finally {
            Directories.delete(data);
        }
    }

    /// Records a member that has no data yet, founds a cluster of its own and leads it; then its restart.
    private static void found(List<String> server, Path folder) throws IOException {
        try (StaticCluster cluster = StaticCluster.start(recorded(server, "founder"), folder, 1)) {
            serve(cluster, folder);
            cluster.become(recorded(server, "restarted"));
            cluster.restart(0);
            serve(cluster, folder);
        }
    }

    /// Records a member with TLS on its peer and client ports.
    private static void secure(List<String> server, Path folder) throws IOException {
        Certificate.make(Files.createDirectories(folder));
        try (StaticCluster cluster = StaticCluster.startSecured(server, folder, folder, 2)) {
            cluster.process(0).stop();
            cluster.restart(0, record("secured"));
            cluster.awaitHealthy();
            List<String> put = List.of(
                    Image.current().program("etcdctl").toString(),
                    "--endpoints=" + cluster.securedUrl(0),
                    "--cacert=cert.pem",
                    "--command-timeout=60s",
                    "put",
                    "a",
                    "1");
            try (ServerProcess client = ServerProcess.start("client", folder, Map.of("ETCDCTL_API", "3"), put)) {
                if (client.exitCode(LIMIT) != 0) {
                    throw new IllegalStateException("the put with TLS failed: " + client.output());
                }
            }
            cluster.process(0).stop(LIMIT);
        }
    }

    private static List<String> recorded(List<String> server, String list) {
        return Stream.concat(Stream.of("env", "MUSTER_JAVA_OPTS=" + recording(list)), server.stream())
                .toList();
    }

    /// Uses both APIs of the first member, and stops it.
    private static void serve(StaticCluster cluster, Path directory) throws IOException {
        cluster.awaitHealthy();
        useV3(cluster.client(0), directory);
        load(cluster.client(0));
        cluster.process(0).stop(LIMIT);
    }

    private static void useV3(V2Client member, Path directory) throws IOException {
        Path folder = Files.createTempDirectory(directory, "v3-");
        String etcdctl = Image.current().program("etcdctl").toString();
        List<String> watch =
                List.of(etcdctl, "--endpoints=" + member.base(), "watch", "--prefix", "--prev-kv", "/rehearsal");
        try (ServerProcess watcher = ServerProcess.start("watcher", folder, Map.of("ETCDCTL_API", "3"), watch)) {
            Eventually.await("a v3 event", LIMIT, () -> {
                watcher.requireAlive();
                return member.postJson("/v3/kv/put", "{" + KEY + "}").ok()
                        && watcher.output().contains("PUT");
            });
            for (Map.Entry<String, String> call : GATEWAY_CALLS) {
                V2Client.Reply reply = member.postJson("/v3/" + call.getKey(), call.getValue());
                if (!reply.ok()) {
                    throw new IllegalStateException(call.getKey() + " failed: " + reply);
                }
            }
            rehearseV3(member.base(), folder);
        }
    }

    private static String transaction(String comparison) {
        return """
                {"compare":[{%1$s,"target":"MOD","result":"%2$s","mod_revision":0}],
                 "success":[{"request_put":{%1$s,"value":"MQ=="}}],"failure":[{"request_range":{%1$s}}]}
                """.formatted(KEY, comparison);
    }

    private static void write(Path list, Path... recorded) throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path each : recorded) {
            lines.addAll(Files.readAllLines(each));
        }
        Files.write(list, tidy(lines));
    }

    // A plain name, since the launcher splits options at blanks. All programs run in the data directory.
    private static Map<String, String> record(String list) {
        return Map.of("MUSTER_JAVA_OPTS", recording(list));
    }

    static String recording(String list) {
        return "-Xshare:off -XX:DumpLoadedClassList=" + list + ".list";
    }

    /// Sorts a list, so that two can be compared: first classes, then their resolved entries. Class numbers only
    /// matter for other class loaders, and lambdas are among the resolved entries.
    static List<String> tidy(List<String> recorded) {
        SortedSet<String> classes = new TreeSet<>(WHOLE);
        SortedSet<String> others = new TreeSet<>();
        // One line for the entries of a class, however many runs have resolved some.
        Map<String, SortedSet<Integer>> entries = new TreeMap<>();
        Stream.concat(recorded.stream(), WHOLE.stream().map(TrainingRun::whole))
                .filter(line ->
                        !line.startsWith("#") && !line.startsWith("@lambda-proxy") && !line.contains(" source: "))
                // Only some of the programs that share an archive have Conscrypt on their class path.
                .filter(line -> !line.contains("org/conscrypt/"))
                .forEach(line -> {
                    List<String> words = List.of(line.split(" "));
                    if (line.startsWith("@cp ")) {
                        entries.computeIfAbsent(words.get(1), _ -> new TreeSet<>())
                                .addAll(words.stream()
                                        .skip(2)
                                        .map(Integer::valueOf)
                                        .toList());
                    } else if (line.startsWith("@")) {
                        others.add(line);
                    } else {
                        classes.add(words.getFirst());
                    }
                });
        List<String> lines = new ArrayList<>(classes);
        entries.forEach((name, indexes) -> lines.add(
                indexes.stream().map(String::valueOf).collect(Collectors.joining(" ", "@cp " + name + " ", ""))));
        lines.addAll(others);
        return lines;
    }

    /// The line for all resolvable entries of a class.
    ///
    /// @param name a JDK class, with slashes
    private static String whole(String name) {
        try (InputStream bytes = ClassLoader.getSystemResourceAsStream(name + ".class")) {
            ConstantPool constants = ClassFile.of()
                    .parse(requireNonNull(bytes, name).readAllBytes())
                    .constantPool();
            return StreamSupport.stream(constants.spliterator(), false)
                    .filter(entry -> entry instanceof ClassEntry || entry instanceof MemberRefEntry)
                    .map(entry -> String.valueOf(entry.index()))
                    .collect(Collectors.joining(" ", "@cp " + name + " ", ""));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + name, e);
        }
    }

    private static void rehearse(String url, Path directory) throws IOException {
        // A v2 option would skip the choice of the API.
        List<String> lines = Stream.concat(
                        COMMANDS.stream().map(command -> "--timeout=20s --total-timeout=30s " + command),
                        Stream.of("set /rehearsed 1", "get /rehearsed", "rm /rehearsed"))
                .toList();
        rehearse("etcdctl", "", "--endpoints=" + url, lines, directory);
    }

    private static void rehearseV3(String url, Path directory) throws IOException {
        // Without the variable, the lines also pass through the v2 parser.
        String setup = "unset ETCDCTL_API; export ETCDCTL_COMMAND_TIMEOUT=30s; . $home/launch/etcdctl-v3.sh; ";
        rehearse("etcdctl-v3", setup, "--endpoints=" + url, V3_COMMANDS, directory);
    }

    private static void rehearse(String list, String setup, String options, List<String> commands, Path directory)
            throws IOException {
        Path lines = Files.write(
                directory.resolve("rehearsal"),
                commands.stream().map(command -> options + " " + command).toList());
        run(
                list,
                lines,
                directory,
                "sh",
                "-c",
                "home=$1; . $home/launch/launch.sh; . $home/launch/etcdctl.sh; " + setup
                        + "launch io.muster.etcdctl.Rehearsal",
                "etcdctl",
                Image.current().home().toString());
    }

    private static void check(Path directory) throws IOException {
        Path document = Files.writeString(directory.resolve("user-data"), DOCUMENT);
        run(
                "check",
                document,
                directory,
                Image.current().program("node-agent").toString(),
                "validate",
                document.toString());
    }

    private static void run(String list, Path input, Path directory, String... command) throws IOException {
        Path log = directory.resolve(list + ".log");
        ProcessBuilder program = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectInput(input.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        program.environment().putAll(record(list));
        Process process = program.start();
        try {
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException(list + " still trains");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + list + " trained", e);
        } finally {
            process.destroyForcibly();
        }
        if (!Files.exists(directory.resolve(list + ".list"))) {
            throw new IllegalStateException("the JVM noted nothing:\n" + Files.readString(log));
        }
    }

    private static void load(V2Client client) {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletableFuture.allOf(IntStream.range(0, CLIENTS)
                            .mapToObj(number -> CompletableFuture.runAsync(() -> load(client, number), clients))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
    }

    private static void load(V2Client client, int number) {
        try {
            for (int round = 0; round < ROUNDS; round++) {
                String key = "/training/" + number + "/" + round % 20;
                long written = client.set(key, "x".repeat(100))
                        .json()
                        .path("node")
                        .path("modifiedIndex")
                        .asLong();
                client.get("/v2/keys" + key);
                client.get("/v2/keys" + key + "?quorum=true");
                client.get("/v2/keys/training/" + number + "?sorted=true");
                client.get("/v2/keys/training/" + number + "?wait=true&recursive=true&waitIndex=" + written);
            }
        } catch (IOException e) {
            throw new IllegalStateException("the load failed: " + e, e);
        }
    }
}
