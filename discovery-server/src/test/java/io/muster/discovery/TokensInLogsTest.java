package io.muster.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.fixture.CapturedErrors;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tokens in logs, which are too short to join a cluster by.
class TokensInLogsTest {
    private static final String PRIVATE = "/v2/keys/_etcd/registry/a-name-nobody-guesses/_config/size";
    private static final String CHOSEN = "9F3C1B7E-52D0-4A86-B1E4-7C09D8F2635A";

    @TempDir
    private Path data;

    @Test
    void tokensAreCutShort() throws Exception {
        for (String format : new String[] {"common", "json"}) {
            String token;
            String log;
            try (CapturedErrors errors = new CapturedErrors();
                    CapturedOutput output = new CapturedOutput()) {
                try (LocalService service =
                        LocalService.start("--data-dir", data.resolve(format).toString(), "--access-log", format)) {
                    token = service.newToken(3).replaceAll(".*/", "");
                    assertEquals(200, service.get("/" + token).statusCode());
                    assertEquals(201, service.send("PUT", PRIVATE, "value=3").statusCode());
                    assertEquals(200, service.get("/new/" + CHOSEN).statusCode());
                    // Earlier requests on the same connection are in the log by now.
                    assertEquals(200, service.get("/robots.txt").statusCode());
                }
                log = errors.text() + output.text();
            }

            assertTrue(log.contains("/" + token.substring(0, 8)), log);
            assertFalse(log.contains(token), log);
            assertTrue(log.contains("/_etcd/registry/a-name-n"), log);
            assertFalse(log.contains("a-name-nobody-guesses"), log);
            assertTrue(log.contains("/new/9F3C1B7E"), log);
            assertFalse(log.toUpperCase(Locale.ROOT).contains("7C09D8F2635A"), log);
        }
    }
}
