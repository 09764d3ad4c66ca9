package io.muster.fleetd.api;

import io.muster.common.admission.Body;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Nesting;
import io.muster.common.admission.Reservation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/// Reads request bodies within their route's limits and one budget.
final class Bodies {

    // Small bodies are limited by the number of connections.
    private static final int SMALL_BYTES = 16 << 10;

    private static final int TOTAL_BYTES = 16 << 20;
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private final Budget budget = new Budget("its limit of " + TOTAL_BYTES + " bytes for request bodies", TOTAL_BYTES);

    // parsing multiplies the size of a body, so large ones take turns
    private final Semaphore parsing = new Semaphore(1, true);

    /// Passes the body to a handler, or rejects it. Blocks.
    ApiAnswer read(Request request, Body allowed, Function<String, ApiAnswer> handler)
            throws IOException, InterruptedException {
        if (request.getLength() > allowed.maxBytes()) {
            return tooLarge(allowed);
        }
        InputStream in = Content.Source.asInputStream(request);
        byte[] start = in.readNBytes(SMALL_BYTES);
        if (start.length < SMALL_BYTES) {
            return check(start, allowed, handler);
        }
        try (Reservation memory = budget.reserve()) {
            // all at once, or two half-read bodies could wait for each other
            if (!memory.growWithin(request.getLength() < 0 ? allowed.maxBytes() : request.getLength(), WAIT_MAX)) {
                return ApiAnswer.error(503, budget.refusal());
            }
            byte[] body =
                    new SequenceInputStream(new ByteArrayInputStream(start), in).readNBytes(allowed.maxBytes() + 1);
            parsing.acquire();
            try {
                return check(body, allowed, handler);
            } finally {
                parsing.release();
            }
        }
    }

    private static ApiAnswer check(byte[] body, Body allowed, Function<String, ApiAnswer> handler) {
        if (body.length > allowed.maxBytes()) {
            return tooLarge(allowed);
        }
        if (allowed.format() == Body.Format.JSON && Nesting.ofJson(body).isTooDeep()) {
            return ApiAnswer.error(400, Nesting.DEEP_JSON);
        }
        return handler.apply(allowed.format() == Body.Format.IGNORED ? "" : new String(body, StandardCharsets.UTF_8));
    }

    private static ApiAnswer tooLarge(Body allowed) {
        return ApiAnswer.error(413, "a body may have " + allowed.maxBytes() + " bytes at most");
    }
}
