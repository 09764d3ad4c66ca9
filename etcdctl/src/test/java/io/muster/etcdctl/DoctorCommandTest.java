package io.muster.etcdctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.muster.client.Cluster;
import io.muster.client.Endpoint;
import io.muster.client.ExitCode;
import io.muster.client.TlsOptions;
import io.muster.common.os.MemberRefusal;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.keyspace.wire.Diagnosis.Scope;
import io.muster.keyspace.wire.Exposure;
import io.muster.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that have not reported their state.
class DoctorCommandTest {
    private static final CommandLine HEALTHY = new CommandLine(0, "no problems found\n", "");

    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void readsTheTlsVariablesOfV3() throws Exception {
        try (var doctor = new BackgroundCommand(
                Map.of("ETCDCTL_CACERT", "missing-ca.pem"), "--endpoints=https://127.0.0.1:1 doctor")) {
            CommandLine result = doctor.end();

            assertTrue(result.out().contains("missing-ca.pem"), result.toString());
        }
    }

    @Test
    void failsWhenTheyNeverReport() throws IOException {
        CommandLine result = doctor(member(unchecked(List.of(), "a", "b")));

        assertEquals(5, result.exitCode());
        assertTrue(result.out().endsWith("errors: 2, warnings: 0\n"), result.out());
    }

    @Test
    void asksAgain() throws IOException {
        assertEquals(HEALTHY, doctor(member(unchecked(List.of(), "a"), unchecked(List.of()))));
    }

    @Test
    void asksAgainForTheResultOfARehearsal() throws IOException {
        var pending = new Problem(false, Diagnosis.HEALING_INCOMPLETE, "", "no result", "wait");

        assertEquals(HEALTHY, doctor(member(view(List.of(pending), List.of(), Scope.HEALING), unchecked(List.of()))));
    }

    @Test
    void aReportToAnyMemberSuffices() throws IOException {
        String other = member(unchecked(List.of(), "a"));

        assertEquals(HEALTHY, doctor(member(unchecked(List.of(other), "b"))));
    }

    @Test
    void aReleaseThatCannotReportIsOnlyAWarning() throws IOException {
        String old = member();
        CommandLine result = doctor(member(unchecked(List.of(old), "b")));

        assertEquals(0, result.exitCode());
        assertTrue(result.out().endsWith("errors: 0, warnings: 1\n"), result.out());
    }

    @Test
    void strictFailsUnlessThePromiseIsGiven() throws IOException {
        var finding = new Problem(false, "any", "", "the text", "the remedy");
        String warned = member(view(List.of(finding), List.of(), Scope.SURVIVAL));
        String small = member(view(List.of(), List.of(finding), Scope.SURVIVAL));

        assertEquals(HEALTHY, doctor(member(unchecked(List.of())), "--strict"));
        assertEquals(0, doctor(warned).exitCode());
        assertEquals(5, doctor(warned, "--strict").exitCode());
        assertEquals(new CommandLine(0, """
                        note: the text
                          remedy: the remedy
                          runbook: docs/runbooks/diagnose.md
                        no problems found, but no fault tolerance
                        """, ""), doctor(small));
        assertEquals(5, doctor(small, "--strict").exitCode());
        String json = CommandLine.run(Map.of(), "", List.of("--endpoints=" + small, "-o", "json", "doctor"))
                .out();
        assertTrue(
                json.matches("(?s)\\{\"errors\":0,\"warnings\":0,\"findings\":\\[].*\"note\".*\"promise\":false}\n"),
                json);
    }

    @Test
    void jsonNamesTheRunbookOfEachFindingAndNote() throws IOException {
        var finding = new Problem(true, "quota", "a", "full", "compact");
        var note = new Problem(false, "fault-tolerance", "", "alone", "add two");
        String url = member(view(List.of(finding), List.of(note), Scope.SURVIVAL));

        assertEquals(
                """
                {"errors":1,"warnings":0,"findings":[{"severity":"error","check":"quota","member":"a",\
                "problem":"full","remedy":"compact","runbook":"docs/runbooks/quota.md"}],\
                "notes":[{"severity":"note","check":"fault-tolerance","member":"",\
                "problem":"alone","remedy":"add two","runbook":"docs/runbooks/voters.md"}],"promise":false}
                """,
                CommandLine.run(Map.of(), "", List.of("--endpoints=" + url, "-o", "json", "doctor"))
                        .out());
    }

    @Test
    void release030GivesNoPromise() throws IOException {
        String body = "{\"cluster\":\"c1\",\"history\":\"1\",\"quorum\":true,\"clientURLs\":[],\"findings\":[]}";
        CommandLine result = doctor(member(Diagnosis.read(body.getBytes(StandardCharsets.UTF_8))));

        assertEquals(0, result.exitCode());
        assertTrue(
                result.out().matches("(?s)warning: the members run an earlier release.*warnings: 1\n"), result.out());
    }

    @Test
    void oneMemberThatHasCheckedTheHealingSuffices() throws IOException {
        var finding = new Problem(false, Diagnosis.HEALING_UNCHECKED, "", "not checked", "ask another");
        String plain = member(view(List.of(finding), List.of(), Scope.SURVIVAL));

        assertEquals(5, doctor(plain, "--strict").exitCode());
        assertEquals(HEALTHY, doctor(plain + "," + member(view(List.of(), List.of(), Scope.HEALING))));
    }

    @Test
    void anAddressThatServesOnlyGrpcIsNoStoppedMember() throws IOException {
        String url = member();
        servers.getLast().createContext(Diagnosis.PATH, exchange -> {
            byte[] body = "this address serves only gRPC".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(421, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });

        assertTrue(doctor(url).out().contains("remedy: give --endpoints one of the member's --listen-client-http"));
    }

    @Test
    void oneOfTheDefaultEndpointsSuffices() throws Exception {
        String closed = "http://127.0.0.1:" + Ports.free();
        String healthy = member(unchecked(List.of()));

        assertEquals(ExitCode.OK, guessing(healthy, closed));
        assertEquals(ExitCode.OK, guessing(closed, healthy));
        assertEquals(ExitCode.CLUSTER_UNHEALTHY, guessing(closed, closed));
        assertEquals(5, doctor(healthy + "," + closed).exitCode());
    }

    @Test
    void namesAProxyThatWasMeantToBeAMember() throws IOException {
        CommandLine fallback = doctor(asProxy(member(unchecked(List.of())), Diagnosis.FALLBACK));
        assertEquals(0, fallback.exitCode());
        assertTrue(
                fallback.out().contains("runs as a proxy") && fallback.out().contains("node-agent join"),
                fallback.out());
        assertEquals(HEALTHY, doctor(asProxy(member(unchecked(List.of())), "configured")));
    }

    @Test
    void reportsTheConditionsOfAProxy() throws IOException {
        var dead = new Problem(true, "revocations", "", "a job has died", "restart it");
        String url = asProxy(member(unchecked(List.of())), "configured", dead);

        assertEquals(
                new CommandLine(
                        5,
                        "error: a job has died (proxy " + url + ")\n  remedy: restart it\n"
                                + "  runbook: docs/runbooks/background-job.md\nerrors: 1, warnings: 0\n",
                        ""),
                doctor(url));
    }

    @Test
    void aProxyAmongMembersBehindABalancerIsNotTakenForAnOldOne() throws IOException {
        String url = asProxy(member(unchecked(List.of())), "configured");
        var requests = new AtomicInteger();
        servers.getLast().removeContext(Diagnosis.PROXY_PATH);
        servers.getLast().createContext(Diagnosis.PROXY_PATH, exchange -> {
            byte[] body = Diagnosis.ofProxy(List.of()).toJson();
            exchange.sendResponseHeaders(requests.incrementAndGet() % 4 == 0 ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });

        assertEquals(new CommandLine(0, "no problems found\n", ""), doctor(url));
    }

    @Test
    void anOpenProxyOfRelease030IsOnlyAWarning() throws IOException {
        String url = member(unchecked(List.of()));
        servers.getLast().createContext("/v2/config/local/proxy", exchange -> {
            exchange.getResponseHeaders().add(Diagnosis.PROXY_HEADER, "configured");
            exchange.getResponseHeaders().add(Exposure.PROXY_HEADER, "auth-proxy,unknown");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });

        CommandLine result = doctor(url);

        assertEquals(0, result.exitCode());
        assertTrue(
                result.out().matches("(?s).*fleet unit as root.*cluster secret.*earlier release.*warnings: 2\n"),
                result.out());
    }

    @Test
    void namesWhyTheMemberOfThisMachineStaysStopped(@TempDir Path directory) throws IOException {
        var check = new StoppedMemberCheck(directory.resolve("removed"));
        Endpoint local = Endpoint.parse("127.0.0.1:1");
        assertEquals(Optional.empty(), check.of(local));

        Files.writeString(check.file(), MemberRefusal.statusText("the name is taken") + "\n");

        assertTrue(check.of(local).orElseThrow().problem().endsWith(": the name is taken"));
        assertEquals(Optional.empty(), check.of(Endpoint.parse("203.0.113.77:1")));
    }

    private String asProxy(String url, String kind, Problem... conditions) {
        servers.getLast().createContext(Diagnosis.PROXY_PATH, exchange -> {
            byte[] body = Diagnosis.ofProxy(List.of(conditions)).toJson();
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        servers.getLast().createContext("/v2/config/local/proxy", exchange -> {
            exchange.getResponseHeaders().add(Diagnosis.PROXY_HEADER, kind);
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        return url;
    }

    private static ExitCode guessing(String... urls) throws Exception {
        var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        var terminal = new Terminal(InputStream.nullInputStream(), nowhere, nowhere, Palette.ofProcess());
        List<Endpoint> endpoints = Stream.of(urls).map(Endpoint::parse).toList();
        Duration timeout = Duration.ofSeconds(20);
        var cluster = new Cluster(endpoints, timeout, new TlsOptions("", "", ""), timeout, null, Cluster.Trace.NONE);
        return new DoctorCommand(cluster, true, terminal).run("simple", false);
    }

    private static Diagnosis unchecked(List<String> clientUrls, String... members) {
        return new Diagnosis(
                "c1",
                "1",
                true,
                clientUrls,
                Stream.of(members)
                        .map(id -> new Problem(false, "unchecked", id, id + " has not reported", "retry"))
                        .toList(),
                List.of(),
                Scope.SURVIVAL);
    }

    private static Diagnosis view(List<Problem> findings, List<Problem> notes, Scope scope) {
        return new Diagnosis("c1", "1", true, List.of(), findings, notes, scope);
    }

    /// Serves these diagnoses in turn, and repeats the last one. Without any, it lacks the route.
    private String member(Diagnosis... diagnoses) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicInteger requests = new AtomicInteger();
        if (diagnoses.length > 0) {
            server.createContext(Diagnosis.PATH, exchange -> {
                byte[] body = diagnoses[Math.min(requests.getAndIncrement(), diagnoses.length - 1)].toJson();
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
                exchange.close();
            });
        }
        server.start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static CommandLine doctor(String endpoint, String... flags) {
        return CommandLine.run(
                Map.of(),
                "",
                Stream.concat(Stream.of("--endpoints=" + endpoint, "doctor"), Stream.of(flags))
                        .toList());
    }
}
