package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.net.Deadline;
import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.StoredUnit;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.machine.FleetNode;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.wire.EventJson;
import io.muster.keyspace.wire.Reply;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three machines of one cluster in this process, each with a systemd of its own.
@Tag("integration")
class ClusterTest {
    private static final Key ROOT = Key.of("/_coreos.com/fleet");
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final Duration FENCED = Duration.ofSeconds(5);
    private static final UnitFile SLEEP = UnitFile.parse("[Service]\nExecStart=/bin/sleep 9\n");
    private static final UnitFile GLOBAL = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nGlobal=true\n");

    private final Map<String, Member> members = new TreeMap<>();
    private MusterCluster etcd;
    private KeyspaceClient client;
    private Registry registry;

    private record Member(FleetNode node, MemorySystemd systemd, KeyspaceClient client) {}

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        etcd = MusterCluster.builder().directory(directory.resolve("etcd")).start();
        client = Clients.of(etcd);
        registry = new Registry(client, ROOT);
        for (String id : List.of("m1", "m2", "m3")) {
            members.put(id, launch(id, directory.resolve(id), TTL));
        }
        var machines = new Machines(client, ROOT);
        Eventually.await("all machines are there", () -> machines.list().size() == members.size());
    }

    @AfterEach
    void stop() {
        members.values().forEach(member -> {
            member.node.halt();
            member.client.close();
        });
        client.close();
        etcd.close();
    }

    private Member launch(String id, Path units, Duration ttl) {
        return launch(id, units, ttl, new MemorySystemd());
    }

    private Member launch(String id, Path units, Duration ttl, MemorySystemd systemd) {
        KeyspaceClient own = Clients.of(etcd);
        var machine = new Machine(id, "127.0.0.1", Map.of());
        var settings = new FleetNode.Settings(
                ROOT,
                machine,
                ttl,
                Duration.ofMillis(500),
                units,
                false,
                false,
                ttl.equals(FENCED),
                false,
                units.resolveSibling(id + ".removed"));
        var node = new FleetNode(settings, own, systemd);
        node.start();
        return new Member(node, systemd, own);
    }

    private Member member(String id) {
        Member member = members.get(id);
        if (member == null) {
            throw new AssertionError("no machine " + id);
        }
        return member;
    }

    private String machineOf(String unit) {
        return registry.unit(unit).flatMap(stored -> stored.machine()).orElse("");
    }

    private void awaitLaunched(String unit) {
        Eventually.await(
                unit + " is launched",
                () -> registry.unit(unit).orElseThrow().current() == TargetState.LAUNCHED
                        && member(machineOf(unit)).systemd.isRunning(unit));
    }

    private void awaitLaunchedElsewhere(String unit, String first) {
        Eventually.await(unit + " leaves " + first, () -> !machineOf(unit).equals(first));
        awaitLaunched(unit);
    }

    @Test
    void aUnitOfALostMachineRunsElsewhere() {
        registry.put("a.service", SLEEP, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        String first = machineOf("a.service");
        member(first).node.halt();
        awaitLaunchedElsewhere("a.service", first);
    }

    @Test
    void aClosedMachineGetsNoUnitsUntilItIsOpened(@TempDir Path directory) {
        var machines = new Machines(client, ROOT);
        machines.close("m1");
        // its daemon starts anew, and the machine is closed all the same
        member("m1").node.halt();
        members.put("m1", launch("m1", directory, TTL));
        UnitFile bound = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineID=m1\n");
        registry.put("bound.service", bound, TargetState.LAUNCHED);
        registry.put("g.service", GLOBAL, TargetState.LAUNCHED);
        for (String unit : List.of("p.service", "q.service", "r.service")) {
            registry.put(unit, SLEEP, TargetState.LAUNCHED);
            awaitLaunched(unit);
            assertNotEquals("m1", machineOf(unit));
        }
        Eventually.await(
                "the global unit runs there", () -> member("m1").systemd.isRunning("g.service"));
        assertEquals("", machineOf("bound.service"));
        machines.open("m1");
        awaitLaunched("bound.service");
    }

    @Test
    void whoClosesAMachineSeesAllUnitsThatItWillHave() {
        var machines = new Machines(client, ROOT);
        members.keySet().forEach(machines::close);
        for (int i = 0; i < 100; i++) {
            registry.put("u" + i + ".service", SLEEP, TargetState.LOADED);
        }
        members.keySet().forEach(machines::open);
        // the engine is about to place all of them
        Eventually.await("m1 has a unit", () -> !unitsOn("m1").isEmpty());
        machines.close("m1");
        Set<String> seen = unitsOn("m1");
        Eventually.await(
                "all have a machine, and m1 no others",
                () -> registry.units().stream().allMatch(unit -> unit.machine().isPresent())
                        && seen.containsAll(unitsOn("m1")));
    }

    private Set<String> unitsOn(String machine) {
        return registry.units().stream()
                .filter(unit -> unit.isOn(machine))
                .map(StoredUnit::name)
                .collect(Collectors.toSet());
    }

    @Test
    void aUnitMadeAnewIsLaunchedBeforeItsNextHeartbeat(@TempDir Path directory) {
        members.put("m4", launch("m4", directory, Duration.ofMinutes(5)));
        UnitFile there = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineID=m4\n");
        registry.put("a.service", there, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        registry.put("a.service", there, TargetState.LAUNCHED);
        awaitLaunched("a.service");
    }

    @Test
    void aMachineThatLeavesStopsItsUnitsAndAnotherHasThemAtOnce() {
        registry.put("a.service", SLEEP, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        String first = machineOf("a.service");
        member(first).node.leave();
        assertEquals(
                List.of("start a.service", "stop a.service"),
                member(first).systemd.calls());
        awaitLaunchedElsewhere("a.service", first);
    }

    @Test
    void nothingStopsWhileTheKeyspaceIsAwayNorWhenItIsBack() throws IOException {
        registry.put("a.service", SLEEP, TargetState.LAUNCHED);
        registry.put("b.service", SLEEP, TargetState.LAUNCHED);
        registry.put("g.service", GLOBAL, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        awaitLaunched("b.service");
        Eventually.await("the global unit is everywhere", () -> members.values().stream()
                .allMatch(member -> member.systemd.isRunning("g.service")));
        Map<String, List<String>> before = calls();
        etcd.leader().stop();
        var api = members.values().stream().map(member -> member.node).toList();
        Deadline lost = Deadline.in(TTL);
        Eventually.await("all notice", () -> api.stream().noneMatch(FleetNode::isConnected));
        Eventually.await("no machine's key is alive", lost::hasPassed);
        etcd.members().getFirst().restart();
        etcd.awaitReady();
        Eventually.await("all are back", () -> api.stream().allMatch(FleetNode::isConnected));
        // a new unit shows that engine and agents are at work again
        registry.put("c.service", SLEEP, TargetState.LAUNCHED);
        awaitLaunched("c.service");
        awaitLaunched("a.service");
        registry.destroy("c.service");
        Eventually.await(
                "the new unit is gone",
                () -> registry.statuses().stream().map(UnitStatus::name).noneMatch("c.service"::equals));
        assertEquals(before, calls());
    }

    @Test
    void aKilledDaemonTakesOverWhatItLeftAndRepeatsNothing(@TempDir Path directory) {
        Duration life = Duration.ofMinutes(5);
        Member first = launch("m4", directory, life);
        members.put("m4", first);
        UnitFile there = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineID=m4\n");
        registry.put("a.service", there, TargetState.LAUNCHED);
        registry.put("once.service", there, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        awaitLaunched("once.service");
        first.systemd.end("once.service");
        first.node.halt();
        members.put("m4", launch("m4", directory, life, first.systemd));
        // a new unit shows that the agent has been at work
        registry.put("b.service", there, TargetState.LAUNCHED);
        awaitLaunched("b.service");
        assertEquals(
                List.of("start a.service", "start b.service", "start once.service"),
                first.systemd.calls().stream().sorted().toList());
    }

    @Test
    void aMaskedUnitWaitsAloneUntilItIsUnmasked() {
        members.values().forEach(member -> member.systemd.mask("a.service", true));
        registry.put("a.service", SLEEP, TargetState.LAUNCHED);
        registry.put("b.service", SLEEP, TargetState.LAUNCHED);
        awaitLaunched("b.service");
        Eventually.await(
                "the masked unit is loaded",
                () -> registry.statuses("a.service").size() == 1);
        assertEquals(
                TargetState.LOADED, registry.unit("a.service").orElseThrow().current());
        members.values().forEach(member -> member.systemd.mask("a.service", false));
        awaitLaunched("a.service");
    }

    @Test
    void aFencedMachineStopsItsUnitsBeforeOthersHaveThem(@TempDir Path directory) {
        Member fenced = launch("m4", directory, FENCED);
        members.put("m4", fenced);
        registry.put("a.service", UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineID=m4\n"), TargetState.LAUNCHED);
        registry.put("g.service", GLOBAL, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        Eventually.await("the global unit runs", () -> fenced.systemd.isRunning("g.service"));
        Instant cut = Instant.now();
        fenced.client.close();
        Eventually.await("the unit stops", () -> !fenced.systemd.isRunning("a.service"));
        assertTrue(Duration.between(cut, Instant.now()).compareTo(FENCED) < 0);
        assertTrue(fenced.systemd.isRunning("g.service"), "it is everywhere, and nobody takes it over");
    }

    @Test
    void onlyAMachineWhoseMemberWasRemovedStopsItsUnitsWithoutTheFence(@TempDir Path directory) throws IOException {
        Duration ttl = FENCED.plusSeconds(1);
        for (String id : List.of("m4", "m5")) {
            members.put(id, launch(id, directory.resolve(id), ttl));
            UnitFile pinned = UnitFile.parse(SLEEP.text() + "[X-Fleet]\nMachineID=" + id + "\n");
            registry.put(id + ".service", pinned, TargetState.LAUNCHED);
            awaitLaunched(id + ".service");
        }
        member("m4").client.close();
        member("m5").client.close();
        Files.createFile(directory.resolve("m4.removed"));

        var machines = new Machines(client, ROOT);
        Eventually.await("its key expires", () -> machines.find("m4").isEmpty());
        assertFalse(member("m4").systemd.isRunning("m4.service"));
        Eventually.await("the other key expires", () -> machines.find("m5").isEmpty());
        assertTrue(member("m5").systemd.isRunning("m5.service"));
    }

    @Test
    void aChangedGlobalUnitIsReplacedOnOneMachineAfterTheOther() throws Exception {
        registry.put("g.service", GLOBAL, TargetState.LAUNCHED);
        Eventually.await("it is everywhere", () -> registry.statuses().size() == members.size());
        UnitFile changed = UnitFile.parse("[Service]\nExecStart=/bin/sleep 8\n[X-Fleet]\nGlobal=true\n");
        registry.put("g.service", changed, TargetState.LAUNCHED);
        assertEquals(List.of("m1", "m2", "m3"), machinesInOrder("g.service", changed));
    }

    /// The machines that report a file, from the first to the last, as the keyspace remembers it.
    private List<String> machinesInOrder(String unit, UnitFile file) throws Exception {
        Set<String> machines = new LinkedHashSet<>();
        long next = 1;
        while (machines.size() < members.size()) {
            URI reports = URI.create(etcd.clientUrls().getFirst() + "/v2/keys" + ROOT + "/states/" + unit
                    + "?wait=true&recursive=true&waitIndex=" + next);
            byte[] answer = Probe.get(reports).body().getBytes(StandardCharsets.UTF_8);
            if (!(EventJson.read(answer) instanceof Reply.Happened(Event event))) {
                throw new AssertionError(reports + " has no history");
            }
            if (String.valueOf(event.node().value()).contains(file.hash())) {
                machines.add(event.node().key().name());
            }
            next = event.node().modifiedIndex() + 1;
        }
        return List.copyOf(machines);
    }

    private Map<String, List<String>> calls() {
        Map<String, List<String>> calls = new TreeMap<>();
        members.forEach((id, member) -> calls.put(
                id,
                member.systemd.calls().stream()
                        .filter(call -> !call.endsWith("c.service"))
                        .toList()));
        return calls;
    }

    @Test
    void aChangedUnitIsStartedAnewAndAStoppedOneStays() {
        registry.put("a.service", SLEEP, TargetState.LAUNCHED);
        awaitLaunched("a.service");
        registry.setDesired("a.service", TargetState.LOADED);
        Eventually.await(
                "it is stopped", () -> registry.unit("a.service").orElseThrow().current() == TargetState.LOADED);
        assertEquals(
                List.of("start a.service", "stop a.service"),
                member(machineOf("a.service")).systemd.calls());
        registry.put("a.service", UnitFile.parse("[Service]\nExecStart=/bin/sleep 8\n"), TargetState.LAUNCHED);
        awaitLaunched("a.service");
        registry.destroy("a.service");
        Eventually.await(
                "it is gone",
                () -> registry.statuses().isEmpty()
                        && members.values().stream().noneMatch(member -> member.systemd.isRunning("a.service")));
    }
}
