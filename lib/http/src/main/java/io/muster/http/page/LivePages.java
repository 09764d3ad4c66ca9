package io.muster.http.page;

import io.muster.common.admission.Budget;
import io.muster.common.admission.Reservation;
import io.muster.http.server.ClientCounter;
import io.muster.http.server.PlainText;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Live updates of open pages, by server-sent events. Changes that come faster than a browser reads, or than
/// people do, are merged.
public final class LivePages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LivePages.class);
    private static final long PAUSE_MILLIS = 100;
    private static final long RETRY_MILLIS = 2_000;

    // A comment, which reveals a closed connection.
    private static final String KEEPALIVE = ":\n\n";

    // An idle tab holds a thread's stack, a watch and a digest of its last update.
    private static final int TAB_BYTES = 4 << 10;

    /// Enough for people. Further pages stay as they were loaded.
    private static final int OPEN_MAX = 2_000;

    /// More than an office that watches one bootstrap together.
    private static final int OPEN_BY_CLIENT_MAX = 200;

    private final Set<BlockingQueue<Boolean>> open = ConcurrentHashMap.newKeySet();
    private final ClientCounter byClient = new ClientCounter();
    private final PageSender pages;
    private volatile boolean closed;

    /// @param pages has the turns and the budget, which updates share with pages
    public LivePages(PageSender pages) {
        this.pages = pages;
    }

    /// Starts the updates of one page, on a thread of their own.
    public void follow(LiveSource source, Request request, Response response, Callback callback) {
        InetAddress client = ClientCounter.of(request);
        Budget budget = pages.budget();
        Reservation tab = budget.reserve();
        boolean isOneTooMany = byClient.enter(client) > OPEN_BY_CLIENT_MAX;
        if (closed || isOneTooMany || open.size() >= OPEN_MAX || !PageBuffer.isAmple(budget) || !tab.grow(TAB_BYTES)) {
            byClient.leave(client);
            PlainText.send(503, "too many pages are open for live updates; try again later\n", response, callback);
            return;
        }
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/event-stream");
        response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        // Keeps a reverse proxy from buffering the events.
        response.getHeaders().put("X-Accel-Buffering", "no");
        BlockingQueue<Boolean> changes = new ArrayBlockingQueue<>(1);
        open.add(changes);
        Thread.ofVirtual().name("live page").start(() -> {
            try (tab) {
                try (AutoCloseable _ = source.subscribe(() -> changes.offer(true))) {
                    tell(source, changes, response);
                }
                response.write(true, null, callback);
            } catch (Exception e) {
                LOG.debug("the updates of a live page end: {}", e.toString());
                callback.failed(e);
            } finally {
                open.remove(changes);
                byClient.leave(client);
            }
        });
    }

    /// Ends all updates. Browsers reconnect by themselves.
    @Override
    public void close() {
        closed = true;
        open.forEach(changes -> changes.offer(true));
    }

    private void tell(LiveSource source, BlockingQueue<Boolean> changes, Response response) throws Exception {
        write("retry: " + RETRY_MILLIS + "\n\n", response);
        byte[] sent = {};
        while (!closed) {
            long wait = source.patience().toMillis();
            long pause = PAUSE_MILLIS;
            source.prepare();
            try (PageBuffer event = new PageBuffer(pages.budget())) {
                if (!pages.inTurn(() -> render(source, event))) {
                    return;
                }
                byte[] digest = event.digest();
                if (Arrays.equals(digest, sent)) {
                    write(KEEPALIVE, response);
                } else {
                    event.sendTo(response, false);
                    sent = digest;
                }
            } catch (PageRefused _) {
                write(KEEPALIVE, response);
                pause = RETRY_MILLIS;
                wait = 0;
            }
            Thread.sleep(pause);
            var _ = changes.poll(wait, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean render(LiveSource source, PageBuffer event) throws Exception {
        Optional<PageUpdate> update = source.now();
        if (update.isPresent()) {
            UpdateEvent.write(update.get(), event);
        }
        return update.isPresent();
    }

    private static void write(String text, Response response) throws IOException {
        Content.Sink.write(response, false, ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
    }
}
