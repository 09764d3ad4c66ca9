package io.muster.keyspace.server;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.server.Servers.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a page in somebody's browser can do to a member that the browser reaches, and to a proxy.
class WebPagesTest {
    private static final String EVIL = "evil.example";
    private static final String READ = "GET /v2/keys/";
    private static final String WRITE = "PUT /v2/keys/a?value=1";

    private Servers servers;
    private Place place;

    @BeforeEach
    void begin(@TempDir Path root) {
        servers = new Servers(root);
        place = servers.place("m");
    }

    @AfterEach
    void stopAll() {
        servers.close();
    }

    /// The page's own host suddenly has the address 127.0.0.1: to the browser that is the same origin.
    @Test
    void nameThatWasPointedAtThisMachineReadsNothing() throws Exception {
        start("--advertise-client-urls=http://told.example:" + place.client());
        String refusal = ask(place, READ, EVIL + ":" + place.client(), "");
        assertTrue(refusal.startsWith("HTTP/1.1 421 "), refusal);
        assertTrue(refusal.contains("--host-whitelist=" + EVIL), refusal);
        for (String host : List.of("127.0.0.1", "localhost", "LocalHost", "[::1]", "10.1.2.3", "told.example")) {
            assertAnswers(200, place, READ, host + ":" + place.client(), "");
            assertAnswers(200, place, READ, host, "");
        }
        String program = ask(place, READ, EVIL, "", "");
        assertTrue(program.startsWith("HTTP/1.1 200 "), program);
    }

    @Test
    void namesThatAreListedAreServedAndAStarMeansAll() throws Exception {
        start("--host-whitelist=etcd.example,other.example");
        assertAnswers(200, place, READ, "etcd.example", "");
        assertAnswers(200, place, READ, "127.0.0.1", "");
        assertAnswers(421, place, READ, EVIL, "");

        Place open = servers.place("open");
        servers.start(open, "--host-whitelist=*");
        assertAnswers(200, open, READ, EVIL, "");
    }

    /// Containers reach it by names that it has never heard of.
    @Test
    void memberThatOthersReachIsServedByAnyNameUntilSomeAreListed() throws Exception {
        start("--listen-client-urls=http://0.0.0.0:" + place.client());
        assertAnswers(200, place, READ, "etcd.default.svc.cluster.local", "");

        Place strict = servers.place("strict");
        servers.start(strict, "--listen-client-urls=http://0.0.0.0:" + strict.client(), "--host-whitelist=etcd");
        assertAnswers(200, strict, READ, "etcd:" + strict.client(), "");
        assertAnswers(421, strict, READ, EVIL, "");
    }

    @Test
    void pagesOfOtherOriginsWriteNothingUnlessTheyAreAllowed() throws Exception {
        start("--cors=http://friend.example");
        String own = "127.0.0.1:" + place.client();
        String refusal = ask(place, WRITE, own, "http://" + EVIL);
        assertTrue(refusal.startsWith("HTTP/1.1 403 "), refusal);
        assertTrue(refusal.contains("--cors=http://" + EVIL), refusal);
        assertAnswers(403, place, "POST /v2/keys/a?value=1", own, "null");
        assertAnswers(403, place, "DELETE /v2/members/1", own, "http://127.0.0.1:1");
        assertAnswers(404, place, "GET /v2/keys/a", own, "http://" + EVIL);

        assertAnswers(201, place, WRITE, own, "");
        assertAnswers(200, place, WRITE, own, "http://" + own);
        assertAnswers(200, place, WRITE, "localhost", "https://localhost");
        assertAnswers(200, place, WRITE, own, "http://friend.example");
    }

    @Test
    void proxyIsNoWayAround() throws Exception {
        start();
        Place proxy = servers.place("proxy");
        servers.startProxy(proxy, "--proxy=on", "--initial-cluster=" + place.listed());
        String own = "127.0.0.1:" + proxy.client();
        eventually("members to the proxy", () -> !ask(proxy, READ, own, "").contains(" 503 "));
        assertAnswers(421, proxy, READ, EVIL, "");
        assertAnswers(403, proxy, WRITE, own, "http://" + EVIL);
        assertAnswers(201, proxy, WRITE, own, "http://" + own);
        assertAnswers(200, proxy, READ, own, "");
    }

    private void start(String... flags) throws Exception {
        servers.start(place, flags);
        eventually("a leader", () -> {
            try {
                return servers.put(place, "/ready", "1") < 300;
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void assertAnswers(int status, Place of, String request, String host, String origin) {
        String answer = ask(of, request, host, origin);
        assertEquals(
                status,
                Integer.parseInt(answer.split(" ", 3)[1]),
                Map.of(host, answer).toString());
    }

    /// A whole answer, as a browser gets it.
    ///
    /// @param origin empty for none
    private static String ask(Place of, String request, String host, String origin) {
        return ask(of, request, host, origin, "Accept-Language: en\r\n");
    }

    private static String ask(Place of, String request, String host, String origin, String more) {
        String head = request + " HTTP/1.1\r\nHost: " + host + "\r\nContent-Length: 0\r\nConnection: close\r\n" + more
                + (origin.isEmpty() ? "" : "Origin: " + origin + "\r\n") + "\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), of.client())) {
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
