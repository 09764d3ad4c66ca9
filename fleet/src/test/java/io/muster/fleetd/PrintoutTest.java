package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Registry;
import io.muster.fleet.unit.TargetState;
import io.muster.fleet.unit.UnitFile;
import io.muster.fleetd.api.Access;
import io.muster.fleetd.api.ApiServer;
import io.muster.fleetd.machine.FleetNode;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.Inquiries;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.fleetd.store.Question;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.testing.Eventually;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two machines, each of which tells about the units of both.
@Tag("integration")
class PrintoutTest {
    private static final Key ROOT = Key.of("/_coreos.com/fleet");
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Question STATUS = new Question.Status("a.service");

    private MusterCluster etcd;
    private KeyspaceClient client;
    private Registry registry;
    private FleetNode first;
    private FleetNode second;
    private ApiServer api;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        etcd = MusterCluster.builder().directory(directory.resolve("etcd")).start();
        client = Clients.of(etcd);
        registry = new Registry(client, ROOT);
        first = node("m1", directory);
        second = node("m2", directory);
        api = new ApiServer(first.api(100), new Access(true, Optional.empty(), Optional.empty()));
        api.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        api.start();
    }

    @AfterEach
    void stop() {
        api.close();
        first.halt();
        second.halt();
        client.close();
        etcd.close();
    }

    private FleetNode node(String id, Path directory) {
        var machine = new Machine(id, "127.0.0.1", Map.of());
        Duration often = Duration.ofMillis(500);
        var settings = new FleetNode.Settings(
                ROOT,
                machine,
                TTL,
                often,
                directory.resolve(id),
                false,
                false,
                false,
                id.equals("private"),
                Path.of("/dev/null/removed"));
        var node = new FleetNode(settings, client, new MemorySystemd());
        node.start();
        return node;
    }

    private void launch(String unit, String machine) {
        String file = "[Service]\nExecStart=/bin/sleep 9\n[X-Fleet]\nMachineID=" + machine + "\n";
        registry.put(unit, UnitFile.parse(file), TargetState.LAUNCHED);
        Eventually.await(
                unit + " is launched", () -> registry.unit(unit).orElseThrow().current() == TargetState.LAUNCHED);
    }

    private String get(String path) {
        try {
            HttpResponse<String> answer =
                    Probe.get(URI.create("http://127.0.0.1:" + api.port() + "/fleet/v1/units/" + path));
            return answer.statusCode() + " " + answer.body();
        } catch (Exception e) {
            throw new IllegalStateException(path, e);
        }
    }

    @Test
    void anyDaemonTellsWhatTheMachineOfAUnitPrints() {
        launch("a.service", "m1");
        launch("b.service", "m2");
        assertEquals("200 Status[unit=a.service]", get("a.service/status"));
        assertEquals("200 Status[unit=b.service]", get("b.service/status"));
        assertEquals(
                "200 Journal[unit=b.service, lines=7, output=cat, after=Optional[s=1]]",
                get("b.service/journal?lines=7&output=cat&after=s%3D1"));
        // more at once than a server has threads
        List<CompletableFuture<String>> many = IntStream.range(0, 40)
                .mapToObj(lines -> CompletableFuture.supplyAsync(() -> get("b.service/journal?lines=" + lines)))
                .toList();
        for (int lines = 0; lines < many.size(); lines++) {
            String question = "Journal[unit=b.service, lines=" + lines + ", output=short, after=Optional.empty]";
            assertEquals("200 " + question, many.get(lines).join());
        }
    }

    @Test
    void onlyUnitsThatFleetRunsThereAreTold() throws Exception {
        launch("a.service", "m1");
        var asking = new Inquiries(client, ROOT, "m3");
        Answer elsewhere = asking.ask("m2", STATUS, LIMIT, LIMIT);
        assertEquals(new Answer(409, "unit a.service is not on machine m2"), elsewhere);
        Answer outside = asking.ask("m1", new Question.Status("../m1/a.service"), LIMIT, LIMIT);
        assertEquals(new Answer(400, "invalid character '/' in unit name"), outside);
    }

    @Test
    void whoStartsLateAnswersOnlyThoseWhoStillWait() throws Exception {
        var receiving = new Inquiries(client, ROOT, "m3");
        var asking = new Inquiries(client, ROOT, "m4");
        Answer silence = asking.ask("m3", STATUS, Duration.ofMillis(200), LIMIT);
        assertEquals(new Answer(504, "machine m3 does not answer"), silence);
        assertEquals(List.of(), receiving.receive());
        Node inquiries = client.read(ROOT.child("inquiries")).orElseThrow();
        assertEquals(List.of(), inquiries.nodes().getFirst().nodes(), "the question is gone");
        assertNotNull(inquiries.expiration(), "all of it goes");
        CompletableFuture<Answer> answer = CompletableFuture.supplyAsync(() -> {
            try {
                return asking.ask("m3", STATUS, LIMIT, LIMIT);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        List<Inquiries.Received> received = receiving.receive();
        assertEquals(
                List.of(STATUS),
                received.stream().map(Inquiries.Received::question).toList());
        receiving.take(received.getFirst(), LIMIT);
        receiving.answer(received.getFirst(), new Answer(200, "ü".repeat(1 << 20)));
        assertEquals(1 << 20, answer.join().text().length());
    }

    @Test
    void remoteJournalCanBeDisabled(@TempDir Path directory) {
        second.leave();
        second = node("private", directory);
        launch("p.service", "private");
        for (String path : List.of("p.service/status", "p.service/journal")) {
            String response = get(path);
            assertTrue(response.startsWith("503 ") && response.contains("disable_remote_journal"), response);
        }
    }
}
