package io.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.client.socket.HttpResponse;
import io.muster.common.net.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// The failover rules. An endpoint's name says what it does: a fault, or the status of its response.
class FailoverTest {
    private static final HttpRequest READ = HttpRequest.get("/v2/keys/a");
    private static final HttpRequest WRITE = HttpRequest.delete("/v2/keys/a");

    private final List<String> tried = new ArrayList<>();
    private final List<String> abandoned = new ArrayList<>();
    private final List<String> closed = new ArrayList<>();

    @Test
    void readTriesEveryEndpointUntilOneResponds() throws Exception {
        assertEquals(200, status(over("refused", "broken", "500", "200", "201"), READ));
        assertEquals(List.of("refused", "broken", "500", "200"), tried);
        assertEquals(List.of("refused", "broken", "500"), abandoned);
    }

    @Test
    void unsentWriteGoesToTheNextEndpoint() throws Exception {
        assertEquals(200, status(over("refused", "200"), WRITE));
    }

    @Test
    void writeWithUnknownOutcomeIsNotRepeated() {
        ClusterUnavailable failure = failure(over("refused", "broken", "200"), WRITE);
        assertTrue(failure.isOutcomeUnknown());
        assertEquals("EOF", failure.lastError());
        assertEquals(List.of("refused", "broken"), tried);
    }

    @Test
    void serverErrorLeavesTheOutcomeOfAWriteUnknown() {
        ClusterUnavailable failure = failure(over("500", "200"), WRITE);
        assertTrue(failure.isOutcomeUnknown());
        assertEquals(500, Objects.requireNonNull(failure.serverError()).status());
        assertEquals(List.of("500"), tried);
    }

    @Test
    void idempotentWriteIsRepeated() throws Exception {
        assertEquals(200, status(over("broken", "503", "200"), WRITE.harmlessTwice()));
    }

    @Test
    void writeThatNoEndpointReceivedHasAKnownOutcome() {
        assertFalse(failure(over("refused", "refused"), WRITE).isOutcomeUnknown());
        assertEquals(2, tried.size());
    }

    @Test
    void onlyTheServerErrorOfTheLastAttemptIsReported() {
        assertNull(failure(over("500", "refused"), READ).serverError());
    }

    @Test
    void clientErrorIsAResponse() throws Exception {
        assertEquals(412, status(over("412", "200"), WRITE));
    }

    @Test
    void writeThatAnEndpointDoesNotImplementGoesToTheNext() throws Exception {
        assertEquals(200, status(over("501", "200"), WRITE));
        assertEquals(501, status(over("501", "501"), WRITE));
        assertFalse(failure(over("501", "refused"), WRITE).isOutcomeUnknown());
    }

    @Test
    void nextRequestStartsAtTheEndpointThatResponded() throws Exception {
        var failover = over("refused", "200", "201");
        status(failover, READ);
        status(failover, READ);
        assertEquals(List.of("refused", "200", "200"), tried);
    }

    @Test
    void nextWriteAvoidsTheEndpointThatLostOne() throws Exception {
        var failover = over("broken", "200");
        assertTrue(failure(failover, WRITE).isOutcomeUnknown());
        assertEquals(200, status(failover, WRITE));
    }

    @Test
    void passedDeadlineEndsTheFailover() {
        var failover = over("broken", "200");
        assertThrows(ClusterUnavailable.class, () -> failover.ask(READ, Deadline.in(Duration.ZERO)));
        assertEquals(List.of("broken"), tried);
    }

    @Test
    void interruptEndsTheFailover() {
        assertThrows(InterruptedException.class, () -> status(over("interrupted", "200"), READ));
        assertEquals(List.of("interrupted"), tried);
    }

    @Test
    void streamOfAServerErrorIsClosed() throws Exception {
        status(over("503", "200"), HttpRequest.hold("/v2/keys/a?wait=true"));
        assertEquals(List.of("503"), closed);
    }

    private static int status(Failover<String, InterruptedException> failover, HttpRequest request)
            throws ClusterUnavailable, InterruptedException {
        return failover.ask(request, Deadline.NONE).status();
    }

    private static ClusterUnavailable failure(Failover<String, InterruptedException> failover, HttpRequest request) {
        return assertThrows(ClusterUnavailable.class, () -> failover.ask(request, Deadline.NONE));
    }

    private Failover<String, InterruptedException> over(String... endpoints) {
        return new Failover<>(List.of(endpoints), 0, new Scripted());
    }

    private final class Scripted implements Transport<String, InterruptedException> {
        @Override
        public HttpResponse send(String endpoint, HttpRequest request, Deadline deadline)
                throws IOException, InterruptedException {
            tried.add(endpoint);
            InputStream body = new ByteArrayInputStream(new byte[0]) {
                @Override
                public void close() {
                    closed.add(endpoint);
                }
            };
            return switch (endpoint) {
                case "refused" -> throw new MemberUnreachable("connection refused");
                case "broken" -> throw new IOException("EOF");
                case "interrupted" -> throw new InterruptedException();
                default -> new HttpResponse(endpoint, Integer.parseInt(endpoint), Map.of(), body);
            };
        }

        @Override
        public void abandoned(String endpoint, String reason) {
            abandoned.add(endpoint);
        }
    }
}
