package io.muster.fleetd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.embedded.MusterCluster;
import io.muster.fleet.plan.Machine;
import io.muster.fleet.store.Machines;
import io.muster.fleet.store.Registration;
import io.muster.fleet.store.Registry;
import io.muster.fleet.store.UnitStatus;
import io.muster.fleetd.api.Access;
import io.muster.fleetd.api.ApiServer;
import io.muster.fleetd.api.FleetApi;
import io.muster.fleetd.store.Answer;
import io.muster.fleetd.store.KeyspaceClient;
import io.muster.fleetd.store.Question;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class ApiTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final int PAGE = 2;
    private static final Access OPEN = new Access(true, Optional.empty(), Optional.empty());
    private static final String SLEEP = "{\"name\":\"ExecStart\",\"section\":\"Service\",\"value\":\"/bin/sleep 1\"}";
    private static final String BODY = "{\"options\":[" + SLEEP + "]}";

    private MusterCluster etcd;
    private KeyspaceClient client;
    private Registry registry;
    private Machines machines;
    private ApiServer server;
    private Path socket;
    private boolean connected = true;
    private final List<String> asked = new ArrayList<>();

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        etcd = MusterCluster.builder().directory(directory.resolve("etcd")).start();
        client = Clients.of(etcd);
        registry = new Registry(client, Key.of("/fleet"));
        machines = new Machines(client, Key.of("/fleet"));
        server = new ApiServer(
                new FleetApi(
                        registry, registry::scheduled, machines, this::answer, () -> "m 1\n", () -> connected, PAGE),
                OPEN);
        server.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket = directory.resolve("fleet.sock");
        server.listen(socket);
        server.start();
    }

    @AfterAll
    void stop() {
        server.close();
        client.close();
        etcd.close();
    }

    @BeforeEach
    void empty() {
        registry.units().forEach(unit -> registry.destroy(unit.name()));
        machines.list()
                .forEach(machine -> client.submit(
                        new Command.Delete(machines.directory(machine.id()).child("object"), false, false)));
        asked.clear();
    }

    private Answer answer(String machine, Question question) {
        asked.add(machine + " " + question);
        return machine.equals("m1") ? new Answer(200, "{\"exitStatus\":3}") : new Answer(504, "nobody is there");
    }

    private URI url(String path) {
        return URI.create("http://127.0.0.1:" + server.port() + path);
    }

    private void expect(int status, String body, String method, String path, String sent)
            throws IOException, InterruptedException {
        HttpResponse<String> answer = Probe.send(method, url("/fleet/v1" + path), sent);
        assertEquals(status + " " + body, answer.statusCode() + " " + answer.body(), method + " " + path);
    }

    private void refuse(int status, String message, String method, String path, String sent)
            throws IOException, InterruptedException {
        expect(status, error(status, message), method, path, sent);
    }

    private static String error(int status, String message) {
        return "{\"error\":{\"code\":%d,\"message\":\"%s\"}}".formatted(status, message.replace("\"", "\\\""));
    }

    @Test
    void aUnitIsMadeChangedAndDestroyed() throws Exception {
        expect(200, "{}", "GET", "/units?alt=json", "");
        expect(201, "", "PUT", "/units/a.service", BODY);
        String unit = "{\"currentState\":\"inactive\",\"desiredState\":\"%s\",\"name\":\"a.service\",\"options\":["
                + SLEEP + "]}";
        expect(200, unit.formatted("inactive"), "GET", "/units/a.service", "");
        refuse(409, "must provide DesiredState to update existing unit", "PUT", "/units/a.service", BODY);
        expect(204, "", "PUT", "/units/a.service", "{\"desiredState\":\"loaded\"}");
        expect(200, "{\"units\":[" + unit.formatted("loaded") + "]}", "GET", "/units", "");
        expect(201, "", "PUT", "/units/a.service", BODY.replace("sleep 1", "sleep 2"));
        expect(200, unit.formatted("inactive").replace("sleep 1", "sleep 2"), "GET", "/units/a.service", "");
        expect(204, "", "DELETE", "/units/a.service", "");
        refuse(404, "unit does not exist", "DELETE", "/units/a.service", "");
        assertEquals("{}", Probe.get(url("/v1-alpha/units")).body());
    }

    @Test
    void aGlobalUnitHasNoCurrentStateOfItsOwn() throws Exception {
        String global = "{\"name\":\"Global\",\"section\":\"X-Fleet\",\"value\":\"true\"}";
        expect(201, "", "PUT", "/units/g.service", "{\"options\":[" + global + "]}");
        String rest = "\"desiredState\":\"inactive\",\"name\":\"g.service\",\"options\":[" + global + "]}";
        expect(200, "{" + rest, "GET", "/units/g.service", "");
        expect(200, "{\"units\":[{\"currentState\":\"inactive\"," + rest + "]}", "GET", "/units", "");
    }

    @Test
    void aWrongUnitIsRefusedWithTheReason() throws Exception {
        refuse(409, "unit does not exist and options field empty", "PUT", "/units/a.service", "{}");
        refuse(
                400,
                "name in URL \"a.service\" differs from unit name in request body \"b.service\"",
                "PUT",
                "/units/a.service",
                "{\"name\":\"b.service\"}");
        refuse(400, "unit name must contain \".\"", "PUT", "/units/a", BODY);
        refuse(400, "invalid character ' ' in unit name", "PUT", "/units/a%20b.service", BODY);
        refuse(
                400,
                "cannot activate template \"t@.service\"",
                "PUT",
                "/units/t@.service",
                BODY.replaceFirst("\\{", "{\"desiredState\":\"launched\","));
        refuse(
                400,
                "desiredState must be inactive, loaded or launched, not \"running\"",
                "PUT",
                "/units/a.service",
                BODY.replaceFirst("\\{", "{\"desiredState\":\"running\","));
        String undecoded = "unable to decode body: ";
        refuse(
                400,
                undecoded + "Unexpected end-of-input: expected close marker for Object in line 1, column 2",
                "PUT",
                "/units/a.service",
                "{");
        refuse(400, undecoded + "options must be a list", "PUT", "/units/a.service", "{\"options\":5}");
        refuse(400, undecoded + "an option is a JSON object", "PUT", "/units/a.service", "{\"options\":[5]}");
        refuse(400, undecoded + "desiredState must be a string", "PUT", "/units/a.service", "{\"desiredState\":5}");
        refuse(405, "only GET, PUT and DELETE supported against this resource", "POST", "/units/a.service", "");
        refuse(405, "only GET supported against this resource", "POST", "/units", "");
        refuse(404, "", "GET", "/units/", "");
        refuse(404, "", "DELETE", "/units/%2E%2E", "");
        refuse(405, "", "GET", "", "");
    }

    @Test
    void aCollectionComesInPages() throws Exception {
        for (String name : new String[] {"a", "b", "c"}) {
            expect(201, "", "PUT", "/units/" + name + ".service", BODY);
        }
        String first = Probe.get(url("/fleet/v1/units")).body();
        assertTrue(first.startsWith("{\"nextPageToken\":\"AgACAA==\",\"units\":["), first);
        assertTrue(
                Probe.get(url("/fleet/v1/units?nextPageToken=AgACAA==")).body().contains("c.service"));
        expect(200, "{}", "GET", "/units?nextPageToken=AgADAA==", "");
        refuse(400, "token limit must be 2", "GET", "/units?nextPageToken=ZAACAA==", "");
        refuse(400, "token page must be greater than zero", "GET", "/units?nextPageToken=AgAAAA==", "");
        refuse(400, "too many values for page token", "GET", "/units?nextPageToken=a&nextPageToken=b", "");
        assertEquals(400, Probe.get(url("/fleet/v1/units?nextPageToken=")).statusCode());
    }

    @Test
    void machinesTakeMetadataFromPeople() throws Exception {
        machines.announce(new Registration(new Machine("m1", "10.0.0.1", Map.of()), false, ""), TTL);
        String patch = "[{\"op\":\"add\",\"path\":\"/m1/metadata/%s\",\"value\":%s}]";
        expect(204, "", "PATCH", "/machines", patch.formatted("a", "{\"value\":\"1\"}"));
        expect(204, "", "PATCH", "/machines", patch.formatted("b", "{\"value\":\"2\"}"));
        String machine = "{\"machines\":[{\"id\":\"m1\",\"metadata\":{%s\"b\":\"2\"},\"primaryIP\":\"10.0.0.1\"}]}";
        expect(200, machine.formatted("\"a\":\"1\","), "GET", "/machines", "");
        expect(204, "", "PATCH", "/machines", "[{\"op\":\"remove\",\"path\":\"/m1/metadata/a\"}]");
        expect(200, machine.formatted(""), "GET", "/machines", "");
        refuse(400, "machine metadata path invalid", "PATCH", "/machines", patch.formatted("..", "\"2\""));
        refuse(
                400,
                "invalid value: add and replace require a value",
                "PATCH",
                "/machines",
                patch.formatted("b", "\"\""));
        // the original's guide shows this form, and the original refuses it
        refuse(400, "invalid value: write {\"value\":\"2\"}", "PATCH", "/machines", patch.formatted("b", "\"2\""));
    }

    @Test
    void aClosedMachineIsToldOnlyToWhoAsks() throws Exception {
        machines.announce(new Registration(new Machine("m1", "10.0.0.1", Map.of()), false, ""), TTL);
        expect(204, "", "PUT", "/closed/m1", "");
        assertFalse(Probe.get(url("/fleet/v1/machines")).body().contains("closed"));
        String told = Probe.get(url("/fleet/v1/machines?closed=true")).body();
        assertTrue(told.startsWith("{\"machines\":[{\"closed\":true,\"id\":\"m1\","), told);
        expect(204, "", "DELETE", "/closed/m1", "");
        assertFalse(Probe.get(url("/fleet/v1/machines?closed=true")).body().contains("closed"));
        refuse(400, "no machine has the id m9: see /fleet/v1/machines", "PUT", "/closed/m9", "");
        refuse(405, "only PUT and DELETE supported against this resource", "GET", "/closed/m1", "");
        refuse(404, "", "DELETE", "/closed/%2E%2E", "");
    }

    @Test
    void aUnitMovesToAnOpenMachine() throws Exception {
        machines.announce(new Registration(new Machine("m1", "10.0.0.1", Map.of()), false, ""), TTL);
        machines.announce(new Registration(new Machine("m2", "10.0.0.2", Map.of()), false, ""), TTL);
        expect(201, "", "PUT", "/units/a.service", BODY);
        assertTrue(registry.place("a.service", "m1"));
        String move = "{\"unit\":\"a.service\",\"from\":\"m1\",\"to\":\"m2\"}";
        machines.close("m2");
        refuse(409, "a.service is not on m1, or m2 takes no new units", "POST", "/moves", move);
        machines.open("m2");
        expect(204, "", "POST", "/moves", move);
        assertTrue(registry.unit("a.service").orElseThrow().isOn("m2"));
        refuse(409, "a.service is not on m1, or m2 takes no new units", "POST", "/moves", move);
        refuse(
                400,
                "a move needs unit, from and to: to is missing",
                "POST",
                "/moves",
                "{\"unit\":\"a\",\"from\":\"b\"}");
        refuse(405, "only POST supported against this resource", "GET", "/moves", "");
    }

    @Test
    void statesAreThoseOfTheMachines() throws Exception {
        registry.report(new UnitStatus("s.service", "m1", "aa", "loaded", "active", "running", ""), TTL);
        registry.report(new UnitStatus("s.service", "m2", "aa", "loaded", "failed", "failed", ""), TTL);
        String second =
                "{\"hash\":\"aa\",\"machineID\":\"m2\",\"name\":\"s.service\",\"systemdActiveState\":\"failed\","
                        + "\"systemdLoadState\":\"loaded\",\"systemdSubState\":\"failed\"}";
        expect(200, "{\"states\":[" + second + "]}", "GET", "/state?machineID=m2", "");
        expect(200, "{}", "GET", "/state?unitName=x.service", "");
        refuse(404, "unit state does not exist", "GET", "/state/x.service", "");
    }

    @Test
    void theMachineOfAUnitIsAskedWhatItPrints() throws Exception {
        refuse(404, "unit does not exist", "GET", "/units/a.service/status", "");
        expect(201, "", "PUT", "/units/a.service", BODY);
        refuse(409, "unit a.service is on no machine, or on all that fit", "GET", "/units/a.service/status", "");
        registry.place("a.service", "m1");
        refuse(409, "machine m1 of unit a.service is gone", "GET", "/units/a.service/status", "");
        machines.announce(new Registration(new Machine("m1", "10.0.0.1", Map.of()), false, ""), TTL);
        machines.announce(new Registration(new Machine("m2", "10.0.0.2", Map.of()), false, ""), TTL);
        expect(200, "{\"exitStatus\":3}", "GET", "/units/a.service/status?alt=json", "");
        expect(200, "{\"exitStatus\":3}", "GET", "/units/a.service/journal", "");
        expect(200, "{\"exitStatus\":3}", "GET", "/units/a.service/journal?lines=5&output=cat&after=s%3D1%3Bi%3D2", "");
        expect(200, "{\"exitStatus\":3}", "GET", "/units/a.service/journal?after=", "");
        assertEquals(
                List.of(
                        "m1 Status[unit=a.service]",
                        "m1 Journal[unit=a.service, lines=10, output=short, after=Optional.empty]",
                        "m1 Journal[unit=a.service, lines=5, output=cat, after=Optional[s=1;i=2]]",
                        "m1 Journal[unit=a.service, lines=10, output=short, after=Optional[]]"),
                asked);
        registry.unplace("a.service", "m1");
        registry.place("a.service", "m2");
        refuse(504, "nobody is there", "GET", "/units/a.service/status", "");
    }

    @Test
    void onlyWhatJournalctlKnowsIsAsked() throws Exception {
        String journal = "/units/a.service/journal";
        refuse(400, "lines must be a number from 0 up, not \"-1\"", "GET", journal + "?lines=-1", "");
        refuse(400, "lines must be a number from 0 up, not \"all\"", "GET", journal + "?lines=all", "");
        String formats = "output must be a format of journalctl, such as short, cat or json, not ";
        refuse(400, formats + "\"help\"", "GET", journal + "?output=help", "");
        refuse(400, "after must be the cursor of an earlier answer", "GET", journal + "?after=--file", "");
        refuse(405, "only GET supported against this resource", "PUT", journal, "{}");
        refuse(404, "", "GET", "/units/a.service/logs", "");
        refuse(404, "", "GET", "/machines/a.service/status", "");
        assertEquals(List.of(), asked);
    }

    @Test
    void withoutKeyspaceItSaysSo() throws Exception {
        connected = false;
        refuse(503, "fleet server unable to communicate with etcd", "GET", "/units", "");
        connected = true;
    }

    @Test
    void itAnswersOnAUnixSocket() throws Exception {
        assertTrue(Probe.unix(socket, "/fleet/v1/discovery").startsWith("HTTP/1.1 200 OK"));
    }

    @Test
    void aBodyThatIsTooLongIsRefusedWithTheLimit() throws Exception {
        // only the head: a client that is still sending may lose the response when the server closes the connection
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            String head = "PUT /fleet/v1/units/a.service HTTP/1.0\r\nContent-Length: 4194305\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertTrue(response.contains(" 413 ") && response.contains("4194304 bytes at most"), response);
        }
    }

    @Test
    void bodiesThatExpandInMemoryAreRefused() throws Exception {
        refuse(
                400,
                "unable to decode body: Token count (1000001) exceeds the maximum allowed (1000000)",
                "PUT",
                "/units/a.service",
                "[" + "0,".repeat(1_100_000) + "0]");
        refuse(
                400,
                "unable to decode body: a unit may have 100000 lines at most",
                "PUT",
                "/units/a.service",
                "{\"options\":[{\"section\":\"S\",\"name\":\"a\",\"value\":\"" + "\\na=".repeat(100_000) + "\"}]}");
    }
}
