package io.muster.http.page;

import io.muster.common.admission.Budget;
import io.muster.http.server.PlainText;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// Renders and sends the pages of a port within its memory. Models are built in turns, a few at a time, and only
/// their rendered bytes wait for the client.
///
/// The headers let a browser run and load only files of this service. The browser tells other hosts nothing of the
/// URL, which may be a secret, and stores no copy.
public final class PageSender {
    // Without a referrer of their own, browsers hide the origin of a form from the service that made it.
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Type",
            "text/html; charset=utf-8",
            "Content-Security-Policy",
            "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; connect-src 'self';"
                    + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "same-origin",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cache-Control",
            "no-store",
            "Vary",
            "Accept");

    private static final int TURNS_MIN = 2;
    private static final int TURNS_MAX = 8;
    private static final long WAIT_SECONDS = 20;

    private final Budget budget;
    private final Semaphore turns;

    /// Builds something from stored data. It must need only a few MB, whatever is stored.
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /// @param budget the port's budget for responses
    public PageSender(Budget budget) {
        this.budget = budget;
        this.turns = new Semaphore(Math.clamp(budget.most() / PageBuffer.BYTES_MAX, TURNS_MIN, TURNS_MAX), true);
    }

    /// Runs a task that responds, on a thread that may block. The other methods are for such tasks.
    public static void later(Request request, Response response, Callback callback, Runnable task) {
        Thread.ofVirtual().name("page").start(() -> {
            try {
                task.run();
            } catch (PageRefused e) {
                response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
                PlainText.send(503, e.getMessage() + "\n", response, callback);
            } catch (RuntimeException e) {
                Response.writeError(request, response, callback, e);
            }
        });
    }

    /// Builds a page from stored data in its turn, and sends it.
    public <E extends Exception> void build(Work<Page, E> page, Response response, Callback callback) throws E {
        try (PageBuffer buffer = new PageBuffer(budget)) {
            deliver(inTurn(() -> render(page.run(), buffer)), buffer, response, callback);
        }
    }

    /// Sends a page that shows no stored data.
    public void send(Page page, Response response, Callback callback) {
        try (PageBuffer buffer = new PageBuffer(budget)) {
            deliver(render(page, buffer), buffer, response, callback);
        }
    }

    /// Waits for a turn, and does the work in it.
    public <T, E extends Exception> T inTurn(Work<T, E> work) throws E {
        try {
            if (!turns.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new PageRefused("the page waited " + WAIT_SECONDS + " s for other pages; try again later");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new PageRefused("the server is stopping");
        }
        try {
            return work.run();
        } finally {
            turns.release();
        }
    }

    Budget budget() {
        return budget;
    }

    // Returns only the status, so that the model is garbage while the client reads.
    private static int render(Page page, PageBuffer buffer) {
        Writer out = new OutputStreamWriter(buffer, StandardCharsets.UTF_8);
        page.template().execute(page.model(), out);
        try {
            out.flush();
        } catch (IOException e) {
            throw new IllegalStateException("a page buffer does no I/O", e);
        }
        return page.status();
    }

    private static void deliver(int status, PageBuffer buffer, Response response, Callback callback) {
        response.setStatus(status);
        HEADERS.forEach((name, value) -> response.getHeaders().put(name, value));
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, buffer.size());
        try {
            buffer.sendTo(response, true);
        } catch (IOException e) {
            callback.failed(e);
            return;
        }
        callback.succeeded();
    }
}
