package io.muster.bench.chaos;

import io.muster.bench.Directories;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The members and the network between them, with all operations that faults need. A single thread causes
/// faults. [#close] may be called from another thread, and repeatedly.
final class ChaosCluster implements AutoCloseable {
    /// The time limit for the cluster to serve again after all faults.
    static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);

    private final Path directory;
    private final Network network;
    private final Set<PlantedBug> plants;
    private final Violations violations = new Violations();
    private final List<String> notes = new ArrayList<>();
    private final ExpectedFailures expectedFailures = new ExpectedFailures();
    private final WrongClocks clocks = new WrongClocks();
    private final List<ChaosMember> members = new ArrayList<>();
    private final List<HistoryListener> listeners = new ArrayList<>();
    private final List<String> initialIds = new ArrayList<>();
    private boolean closed;

    private ChaosCluster(Path directory, Network network, Set<PlantedBug> plants) {
        this.plants = plants;
        this.directory = directory;
        this.network = network;
    }

    /// Builds the network and the volumes, without starting members.
    ///
    /// @param directory for data and logs; [#close] deletes it
    static ChaosCluster build(Path directory, Network network, int size, Set<PlantedBug> plants) {
        ChaosCluster cluster = new ChaosCluster(directory, network, plants);
        String founders = initialCluster(network, IntStream.range(0, size));
        for (int i = 0; i < size; i++) {
            Path own = directory.resolve(ChaosMember.name(i));
            cluster.members.add(new ChaosMember(i, own, network, founders));
        }
        return cluster;
    }

    /// Starts every member, and waits until all are healthy.
    void start() {
        members.forEach(ChaosMember::start);
        beginHistory();
        // Restores and bootstraps use these IDs again.
        for (ChaosMember member : members) {
            String id = member.id();
            initialIds.add(id);
            network.know(Map.of(Long.parseUnsignedLong(id, 16), member.number()));
        }
    }

    /// Whether a running member has the ID that a bootstrap or a restore gives it. A replaced member has another.
    boolean hasInitialId(ChaosMember member) {
        return initialIds.contains(member.id());
    }

    /// Limits all members but one to cluster version 1, from their next start. That keeps the version even while
    /// one of them is replaced.
    void mixVersions(int pick) {
        others(member(pick)).forEach(member -> member.limitVersion(true));
    }

    void listen(HistoryListener listener) {
        listeners.add(listener);
    }

    /// Kills the running members, whose history will not continue.
    void endHistory() {
        kill(running());
        listeners.forEach(HistoryListener::ended);
    }

    /// Waits until the members serve a history that began without data.
    void beginHistory() {
        awaitHealthy();
        announceHistory(Optional.empty());
    }

    /// Waits until the running members serve a history that began with data of the previous one.
    void continueHistory(Inheritance inheritance) {
        announceHistory(Optional.of(inheritance));
    }

    private void announceHistory(Optional<Inheritance> inheritance) {
        for (ChaosMember member : running()) {
            member.awaitIndex(0);
            member.awaitPublished();
        }
        listeners.forEach(listener -> listener.begun(inheritance));
    }

    /// The value of `--initial-cluster` for these members.
    String initialCluster(List<ChaosMember> listed) {
        return initialCluster(network, listed.stream().mapToInt(ChaosMember::number));
    }

    private static String initialCluster(Network network, IntStream numbers) {
        return numbers.mapToObj(i -> ChaosMember.name(i) + "=" + network.advertisedPeerUrl(i))
                .collect(Collectors.joining(","));
    }

    /// The directory of the run.
    Path directory() {
        return directory;
    }

    /// The members whose processes are alive.
    List<ChaosMember> running() {
        return members.stream().filter(ChaosMember::runs).toList();
    }

    String describe() {
        return members.size() + " members, " + network.describe() + ", " + volumes();
    }

    int size() {
        return members.size();
    }

    List<ChaosMember> members() {
        return members;
    }

    ChaosMember member(int number) {
        return members.get(Math.floorMod(number, members.size()));
    }

    Network network() {
        return network;
    }

    /// The violations of the whole run.
    Violations violations() {
        return violations;
    }

    boolean plants(PlantedBug bug) {
        return plants.contains(bug);
    }

    /// Adds a detail of the active fault to its line in the report.
    void note(String detail) {
        notes.add(detail);
    }

    /// The details since the last call.
    String takeNotes() {
        String taken = notes.stream().map(note -> "; " + note).collect(Collectors.joining());
        notes.clear();
        return taken;
    }

    /// The number of elections that members have won so far.
    long elections() {
        return members.stream()
                .flatMap(member -> member.output().lines())
                .filter(line -> line.contains(" became leader at term "))
                .count();
    }

    /// The failures that active faults cause.
    ExpectedFailures expectedFailures() {
        return expectedFailures;
    }

    /// The times at which members' clocks were wrong.
    WrongClocks clocks() {
        return clocks;
    }

    /// Sets the clock of one member to an offset.
    void jumpClock(ChaosMember member, Duration by) {
        clocks.begin();
        member.setClock(by);
    }

    /// The weakest kind of volume among the members.
    Volume.Kind volumes() {
        return members.stream()
                .flatMap(member -> member.disks().all().stream())
                .map(Volume::kind)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Whether the volumes allow a fault.
    boolean allows(Fault fault) {
        return volumes().compareTo(fault.needs()) <= 0;
    }

    /// Cuts all links of a member.
    void cutOff(ChaosMember member) {
        network.cut(Link.between(List.of(member.number()), numbers(others(member))));
    }

    /// Cuts the links from a member, but not those to it.
    void silence(ChaosMember member) {
        network.cut(numbers(others(member)).stream()
                .map(other -> new Link(member.number(), other))
                .toList());
    }

    private static List<Integer> numbers(List<ChaosMember> members) {
        return members.stream().map(ChaosMember::number).toList();
    }

    /// The leading member. Waits until there is one.
    ChaosMember leader() {
        return Eventually.await(
                        "a leader",
                        RECOVERY_LIMIT,
                        () -> members.stream().filter(ChaosMember::leads).toList(),
                        leading -> leading.size() == 1)
                .getFirst();
    }

    /// A member that does not lead.
    ChaosMember follower(int pick) {
        List<ChaosMember> others = others(leader());
        return others.get(Math.floorMod(pick, others.size()));
    }

    List<ChaosMember> others(ChaosMember than) {
        return members.stream()
                .filter(member -> member.number() != than.number())
                .toList();
    }

    /// Kills all members with SIGKILL, as simultaneously as possible.
    void killAll() {
        kill(members);
    }

    /// Kills these members with SIGKILL, as simultaneously as possible.
    void kill(List<ChaosMember> victims) {
        if (!victims.isEmpty()) {
            List<String> command = new ArrayList<>(List.of("kill", "-KILL"));
            victims.forEach(member -> command.add(Long.toString(member.running().pid())));
            SystemCommand.run(command);
            victims.forEach(member -> member.running().kill());
        }
    }

    /// Undoes every fault: it resumes paused members, and restarts stopped ones.
    void mend() {
        network.heal();
        for (ChaosMember member : members) {
            member.setClock(Duration.ZERO);
            member.mend();
        }
    }

    /// Waits until every member is healthy.
    ///
    /// @throws IllegalStateException when a member has ended or exceeds the limit
    void awaitHealthy() {
        members.forEach(member -> member.awaitHealthy(RECOVERY_LIMIT));
    }

    /// Waits until the undone faults have no more effects.
    void awaitRecovery() {
        awaitHealthy();
        clocks.end();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            try {
                members.forEach(ChaosMember::close);
            } finally {
                network.close();
            }
            Directories.delete(directory);
        }
    }
}
