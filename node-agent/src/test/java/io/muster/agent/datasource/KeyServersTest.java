package io.muster.agent.datasource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.muster.cloudconfig.KeySource;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyServersTest {
    private static final RetryPolicy QUICK = new RetryPolicy(3, Duration.ZERO, Duration.ZERO, Duration.ofSeconds(30));

    private final Service server = new Service();
    private final KeyServers keys = new KeyServers(Map.of("GITHUB_API_URL", server.url()), QUICK);

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void fetchesFromGitHubAfterARetry() throws Exception {
        server.with("/users/ops/keys", "[{\"id\": 1, \"key\": \"ssh-rsa AAAA\"}]")
                .failing(1);

        assertEquals(List.of("ssh-rsa AAAA"), keys.fetch(new KeySource.GitHub("ops")));
    }

    @Test
    void readsOneKeyPerLine() throws Exception {
        assertEquals(
                List.of("ssh-rsa AAAA a", "no-pty ssh-ed25519 BBBB"),
                fetch("# team\r\nssh-rsa AAAA a\r\n\r\nno-pty ssh-ed25519 BBBB"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>log in</html>", "[{\"id\": 1}]", "[", "[{\"key\": \"x\\nssh-rsa AAAA\"}]"})
    void rejectsOtherContent(String body) {
        assertThrows(FetchFailed.class, () -> fetch(body));
    }

    @Test
    void rejectsUnknownAndMalformedUsers() {
        assertThrows(FetchFailed.class, () -> keys.fetch(new KeySource.GitHub("../x")));
        assertEquals(List.of(), server.requests());
        assertThrows(FetchFailed.class, () -> keys.fetch(new KeySource.GitHub("unknown")));
    }

    private List<String> fetch(String body) throws FetchFailed, InterruptedException {
        server.with("/keys", body);
        return keys.fetch(
                new KeySource.Url(URI.create(server.url()).resolve("/keys").toString()));
    }
}
