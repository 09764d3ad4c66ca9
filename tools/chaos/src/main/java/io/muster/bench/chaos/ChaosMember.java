package io.muster.bench.chaos;

import io.muster.bench.Image;
import io.muster.bench.V2Client;
import io.muster.testing.Eventually;
import io.muster.testing.ServerProcess;
import io.muster.testing.TestJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One member with all operations that faults need. They belong to one thread. Any thread may use its name and
/// client, and close it.
final class ChaosMember implements AutoCloseable {
    /// The number of the member whose WAL has a disk of its own.
    static final int WITH_WAL_DISK = 1;

    // A small count, so that a run of two minutes has many snapshots, and sends some.
    private static final String SNAPSHOT_ENTRIES = "500";
    // With assertions, the engine checks itself. A failed one halts the member or appears in its log.
    private static final String JVM_OPTIONS =
            TestJvm.FAST_START + " -XX:ParallelGCThreads=1 -ea:io.microraft... -Dmuster.clock.offset-file=";
    private static final int BYTES_UNTIL_WRITES_FAIL = 64 << 10;

    private final int number;
    private final Path directory;
    private final Network network;
    private final MemberDisks disks;
    private final String founders;
    private final V2Client client;
    private final Set<Path> damagedFiles = ConcurrentHashMap.newKeySet();
    private final AtomicInteger starts = new AtomicInteger();
    private final List<Integer> ends = new ArrayList<>();
    private @Nullable MemberProcess process;
    private volatile boolean repairing;
    private String initialCluster;
    private boolean joined;
    private boolean versionLimited;
    private int outputBeforeStart;
    private boolean closed;

    /// @param directory its own directory
    /// @param founders the value of `--initial-cluster`
    ChaosMember(int number, Path directory, Network network, String founders) {
        this.number = number;
        this.directory = directory;
        this.network = network;
        this.disks = MemberDisks.open(directory, number == WITH_WAL_DISK);
        this.founders = founders;
        this.initialCluster = founders;
        this.client = new V2Client(network.clientUrl(number));
    }

    static String name(int number) {
        return "member" + number;
    }

    String name() {
        return name(number);
    }

    int number() {
        return number;
    }

    V2Client client() {
        return client;
    }

    MemberDisks disks() {
        return disks;
    }

    /// The files that faults have damaged. Any thread may ask.
    Set<Path> damagedFiles() {
        return damagedFiles;
    }

    /// Sets whether it may repair itself, for which it restarts within its process at an unknown time.
    void mayRepair(boolean may) {
        repairing = may;
    }

    /// A number that changes whenever it may have restarted. Any thread may ask.
    int starts() {
        return repairing ? starts.incrementAndGet() : starts.get();
    }

    boolean runs() {
        return process != null && process.runs();
    }

    boolean leads() {
        try {
            return runs() && !running().isPaused() && client.leads();
        } catch (IOException e) {
            return false;
        }
    }

    /// Its current id in the cluster.
    String id() {
        return Eventually.await("the id of " + name(), ChaosCluster.RECOVERY_LIMIT, this::idNow, id -> !id.isEmpty());
    }

    private String idNow() throws IOException {
        for (var member : client.get("/v2/members").json().path("members")) {
            if (member.path("name").asText().equals(name())) {
                return member.path("id").asText();
            }
        }
        return "";
    }

    /// Waits until a quorum read shows at least this index, and returns the index.
    long awaitIndex(long least) {
        return Eventually.await(
                "a quorum read at " + name() + " with index " + least,
                ChaosCluster.RECOVERY_LIMIT,
                () -> {
                    running().requireAlive();
                    V2Client.Reply absent = client.get("/v2/keys/absent?quorum=true");
                    return absent.status() == 404 ? absent.json().path("index").asLong(-1) : -1;
                },
                index -> index >= least);
    }

    /// Waits until it has published its client URL, which takes an index.
    void awaitPublished() {
        Eventually.await(name() + " to publish itself", ChaosCluster.RECOVERY_LIMIT, () -> {
            running().requireAlive();
            return client.get("/v2/members").body().contains('"' + client.base() + '"');
        });
    }

    /// The cluster version that it has applied.
    int clusterVersion() {
        return Eventually.await(
                "the cluster version of " + name(),
                ChaosCluster.RECOVERY_LIMIT,
                () -> client.get("/metrics")
                        .body()
                        .lines()
                        .filter(line -> line.startsWith("muster_cluster_version "))
                        .map(line -> (int) Double.parseDouble(line.substring(line.indexOf(' '))))
                        .findFirst()
                        .orElse(0),
                version -> version > 0);
    }

    /// Sets whether it starts with `--max-cluster-version=1`.
    void limitVersion(boolean limited) {
        versionLimited = limited;
    }

    boolean hasVersionLimit() {
        return versionLimited;
    }

    /// Starts a new member without data in its place, which joins the running cluster.
    ///
    /// @param members the value of `--initial-cluster`
    void join(String members) {
        startEmpty(members, true);
    }

    /// Starts it without data, with the flags of its first start.
    void bootstrap() {
        startEmpty(founders, false);
    }

    /// Starts it without data, with the flags of its first start and `--join`.
    void rejoin(String target) {
        startEmpty(founders, false, "--join=" + target);
    }

    private void startEmpty(String members, boolean joining, String... flags) {
        disks.erase();
        initialCluster = members;
        joined = joining;
        start(flags);
    }

    /// Starts the member, new or with its data.
    ///
    /// @param flags further flags for this start only
    synchronized void start(String... flags) {
        if (closed) {
            throw new IllegalStateException("the run is over");
        }
        List<String> command = new ArrayList<>(network.inside(number));
        command.addAll(List.of(
                Image.current().program("keyspace-server").toString(),
                "--name=" + name(),
                "--listen-client-urls=" + network.clientUrl(number),
                "--advertise-client-urls=" + network.clientUrl(number),
                "--listen-peer-urls=" + network.listenPeerUrl(number),
                "--initial-advertise-peer-urls=" + network.advertisedPeerUrl(number),
                "--initial-cluster=" + initialCluster,
                "--initial-cluster-state=" + (joined ? "existing" : "new"),
                "--corrupt-check-time=5s",
                "--snapshot-count=" + SNAPSHOT_ENTRIES));
        command.addAll(disks.flags());
        if (versionLimited) {
            command.add("--max-cluster-version=1");
        }
        command.addAll(List.of(flags));
        noteEnd();
        outputBeforeStart = starts.getAndIncrement() == 0 ? 0 : output().length();
        process = new MemberProcess(ServerProcess.start(
                name(), directory, Map.of("MUSTER_JAVA_OPTS", JVM_OPTIONS + clockOffset()), command));
    }

    /// Repairs its disk, resumes it, and restarts it if it is down.
    void mend() {
        disks.all().forEach(Volume::resume);
        if (disks.data().hasFailed() && runs()) {
            running().kill();
        }
        boolean down = !runs();
        if (down) {
            disks.all().forEach(Volume::repair);
        }
        disks.all().forEach(Volume::free);
        if (down) {
            start();
        } else {
            running().resume();
        }
    }

    /// Waits for a number of saved or unfinished snapshots.
    ///
    /// @param suffix `.snap`, or `.tmp` for snapshots that it is writing or receiving
    /// @return whether it has them
    boolean awaitsSnapshots(int count, String suffix, long leastBytes, Duration limit) {
        Path folder = disks.dataDir().resolve("member/snap");
        try {
            Eventually.await("snapshots of " + name(), limit, () -> {
                try (Stream<Path> files = Files.list(folder)) {
                    return files.filter(file -> file.toString().endsWith(suffix)
                                            && file.toFile().length() >= leastBytes)
                                    .count()
                            >= count;
                }
            });
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /// The exit codes of processes that ended by themselves since the last call.
    List<Integer> takeEnds() {
        if (!runs()) {
            noteEnd();
            process = null;
        }
        List<Integer> taken = List.copyOf(ends);
        ends.clear();
        return taken;
    }

    private void noteEnd() {
        if (process != null) {
            process.endedByItself().ifPresent(ends::add);
        }
    }

    /// Waits until it serves with a quorum.
    ///
    /// @throws IllegalStateException after the limit, or at once when it has ended
    void awaitHealthy(Duration limit) {
        MemberProcess started = running();
        Eventually.await(name() + " in " + directory + " to be healthy", limit, () -> {
            started.requireAlive();
            return client.healthy();
        });
    }

    /// The process, for faults that affect it.
    MemberProcess running() {
        if (process == null) {
            throw new IllegalStateException(name() + " does not run");
        }
        return process;
    }

    /// Appends half a record to the log of the stopped member.
    ///
    /// @return whether there was room for it
    boolean tearTail() {
        return LogTail.tear(disks.walDir());
    }

    /// Makes every write beyond a near offset fail, until the process ends.
    void failWrites() {
        running().failWritesBeyond(output().length() + (long) BYTES_UNTIL_WRITES_FAIL);
    }

    /// Sets its clock to an offset.
    void setClock(Duration by) {
        try {
            Path next = directory.resolve("clock.next");
            Files.writeString(next, Long.toString(by.toMillis()));
            Files.move(next, clockOffset(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot set the clock of " + name(), e);
        }
    }

    /// The file with all its output.
    Path log() {
        return directory.resolve(name() + ".log");
    }

    /// The output of its latest process.
    String outputSinceStart() {
        return output().substring(outputBeforeStart);
    }

    /// Its output so far.
    String output() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        disks.all().forEach(Volume::resume);
        try {
            if (process != null) {
                process.endNow();
            }
        } finally {
            disks.close();
        }
    }

    private Path clockOffset() {
        return directory.resolve("clock.offset");
    }
}
