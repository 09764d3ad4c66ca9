package io.muster.discovery.http;

import io.javalin.http.Context;
import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.common.bytes.ByteSink;
import io.muster.common.bytes.JsonWriter;
import io.muster.discovery.registry.RegistryUnavailable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends views of tokens as JSON, within the port's budget for responses. A view can take megabytes and its JSON six
/// times that, so views are built in turns, and large ones are sent piece by piece.
public final class ViewSender {
    private static final int TURNS = 4;
    private static final int WAIT_SECONDS = 20;
    private static final int SMALL_BYTES = 16 << 10;

    // The encoder's piece, its copy in transit, and a thread.
    private static final int SENDING_BYTES = 160 << 10;

    private final Budget budget;
    private final Semaphore turns = new Semaphore(TURNS, true);

    /// @param bytes the memory that `json` holds
    record View(long bytes, Consumer<JsonWriter> json) {}

    interface Source {
        Optional<View> build() throws RegistryUnavailable;
    }

    /// @param budget the port's budget for responses
    public ViewSender(Budget budget) {
        this.budget = budget;
    }

    /// Builds a view and responds with it; false if there is none.
    boolean send(Context context, Source source) throws RegistryUnavailable {
        awaitTurn();
        try {
            Optional<View> view = source.build();
            if (view.isPresent()) {
                respond(context, view.get());
            }
            return view.isPresent();
        } finally {
            turns.release();
        }
    }

    private void awaitTurn() throws RegistryUnavailable {
        try {
            if (!turns.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new RegistryUnavailable("the request waited " + WAIT_SECONDS + " s for others; try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RegistryUnavailable("the server is stopping", e);
        }
    }

    private void respond(Context context, View view) {
        context.status(200).contentType(PlainResponse.JSON);
        if (view.bytes() <= SMALL_BYTES) {
            JsonWriter json = new JsonWriter();
            view.json().accept(json);
            context.result(json.toByteArray());
            return;
        }
        Reservation memory = budget.reserve();
        if (!memory.grow(view.bytes() + SENDING_BYTES)) {
            context.header("Retry-After", "1");
            PlainResponse.error(context, 503, budget.refusal());
            return;
        }
        context.future(() -> CompletableFuture.runAsync(
                () -> {
                    try (memory) {
                        stream(view, context.outputStream());
                    } catch (UncheckedIOException _) {
                        // The client has left.
                    }
                },
                Thread::startVirtualThread));
    }

    private static void stream(View view, OutputStream out) {
        ByteSink sink = (bytes, offset, count) -> {
            try {
                out.write(bytes, offset, count);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        JsonWriter json = new JsonWriter(sink);
        view.json().accept(json);
        json.drainTo(sink);
    }
}
