package io.muster.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v2.LocalServer;
import io.muster.keyspace.fixture.ManualClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Somebody at 127.0.0.1 tries one password of ann's after the other.
class GuessedPasswordsTest {
    private static final String KEY = "/v2/keys/none";

    private final ManualClock clock = new ManualClock();
    private final HttpClient guesser = HttpClient.newHttpClient();
    private LocalServer server;

    @BeforeEach
    void controlAccess() throws Exception {
        server = LocalServer.start(clock);
        put("/v2/auth/roles/reader", "{\"role\":\"reader\",\"permissions\":{\"kv\":{\"read\":[\"/*\"]}}}");
        put("/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"roots\"}");
        for (String user : new String[] {"ann", "bob"}) {
            put("/v2/auth/users/" + user, """
                    {"user":"%1$s","password":"%1$ss","roles":["reader"]}""".formatted(user));
        }
        put("/v2/auth/enable", "");
    }

    @AfterEach
    void stop() {
        server.close();
        guesser.close();
    }

    @Test
    void guessingIsSlowedAndHarmsNeitherOthersThereNorTheUserElsewhere() throws Exception {
        try (HttpClient working = HttpClient.newHttpClient();
                HttpClient elsewhere = from("127.0.0.2")) {
            assertEquals(404, get(working, "ann:anns"));
            for (int i = 0; i < PasswordGuesses.FREE; i++) {
                assertEquals(401, get(guesser, "ann:" + i));
            }

            HttpResponse<String> slowed = ask(guesser, "ann:another");
            assertEquals(429, slowed.statusCode());
            assertTrue(slowed.headers().firstValue("Retry-After").isPresent());
            assertEquals(429, get(guesser, "ann:anns"), "even a right one, or it would tell");

            assertEquals(404, get(guesser, "bob:bobs"));
            assertEquals(404, get(elsewhere, "ann:anns"));
            assertEquals(404, get(working, "ann:anns"), "who has shown it on that connection");

            clock.advance(PasswordGuesses.PAUSE);
            assertEquals(401, get(guesser, "ann:another"));
            assertEquals(429, get(guesser, "ann:yet another"));
            clock.advance(PasswordGuesses.PAUSE);
            assertEquals(404, get(guesser, "ann:anns"));
        }
    }

    /// Such as a program that nobody has told the new one.
    @Test
    void theSameWrongPasswordAgainAndAgainIsNoGuessing() throws Exception {
        for (int i = 0; i < 5 * PasswordGuesses.FREE; i++) {
            assertEquals(401, get(guesser, "ann:old"));
        }
        assertEquals(404, get(guesser, "ann:anns"));
    }

    @Test
    void whatWasWrongMayBecomeRight() throws Exception {
        assertEquals(401, get(guesser, "ann:new"));
        put("/v2/auth/users/ann", "{\"user\":\"ann\",\"password\":\"new\"}");
        assertEquals(404, get(guesser, "ann:new"));
        assertEquals(401, get(guesser, "ann:anns"));
    }

    private static HttpClient from(String address) throws IOException {
        return HttpClient.newBuilder()
                .localAddress(InetAddress.getByName(address))
                .build();
    }

    private void put(String path, String json) throws Exception {
        HttpRequest request = request(path, "root:roots")
                .timeout(Duration.ofSeconds(20))
                .PUT(BodyPublishers.ofString(json))
                .build();
        int status = guesser.send(request, BodyHandlers.ofString()).statusCode();
        assertTrue(status == 200 || status == 201, path + " was answered " + status);
    }

    private int get(HttpClient http, String user) throws Exception {
        return ask(http, user).statusCode();
    }

    private HttpResponse<String> ask(HttpClient http, String user) throws Exception {
        return http.send(request(KEY, user).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path, String user) {
        String pair = Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8));
        return HttpRequest.newBuilder(server.uri(path)).header("Authorization", "Basic " + pair);
    }
}
