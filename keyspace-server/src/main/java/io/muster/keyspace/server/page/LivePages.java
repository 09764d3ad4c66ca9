package io.muster.keyspace.server.page;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.muster.keyspace.server.web.ClientCounter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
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
    private static final JsonFactory JSON = new JsonFactory();
    private static final long PAUSE_MILLIS = 100;

    /// Enough for people. Further pages stay as they were loaded.
    private static final int OPEN_MAX = 2_000;

    /// More than an office that watches one bootstrap together.
    private static final int OPEN_BY_CLIENT_MAX = 200;

    private final Set<BlockingQueue<Boolean>> open = ConcurrentHashMap.newKeySet();
    private final ClientCounter byClient = new ClientCounter();
    private volatile boolean closed;

    /// Starts the updates of one page, on a thread of their own.
    public void follow(LiveSource source, Request request, Response response, Callback callback) {
        InetAddress client = ClientCounter.of(request);
        boolean isOneTooMany = byClient.enter(client) > OPEN_BY_CLIENT_MAX;
        if (closed || isOneTooMany || open.size() >= OPEN_MAX) {
            byClient.leave(client);
            response.setStatus(503);
            response.write(true, null, callback);
            return;
        }
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/event-stream");
        response.getHeaders().put(HttpHeader.CACHE_CONTROL, "no-store");
        // Keeps a reverse proxy from buffering the events.
        response.getHeaders().put("X-Accel-Buffering", "no");
        BlockingQueue<Boolean> changes = new ArrayBlockingQueue<>(1);
        open.add(changes);
        Thread.ofVirtual().name("live page").start(() -> {
            try {
                try (OutputStream out = Content.Sink.asOutputStream(response);
                        AutoCloseable _ = source.subscribe(() -> changes.offer(true))) {
                    tell(source, changes, out);
                }
                callback.succeeded();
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

    private void tell(LiveSource source, BlockingQueue<Boolean> changes, OutputStream out) throws Exception {
        out.write("retry: 2000\n\n".getBytes(StandardCharsets.US_ASCII));
        out.flush();
        String told = "";
        while (!closed) {
            Optional<PageUpdate> now = source.now();
            if (now.isEmpty()) {
                return;
            }
            String event = event(now.get());
            boolean isNew = !event.equals(told);
            // An empty one reveals a closed connection.
            out.write((isNew ? event : ":\n\n").getBytes(StandardCharsets.UTF_8));
            out.flush();
            told = event;
            Thread.sleep(PAUSE_MILLIS);
            var _ = changes.poll(source.patience().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private static String event(PageUpdate update) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            json.writeStartObject();
            json.writeStringField("title", update.title());
            json.writeStringField("announcement", update.announcement());
            json.writeStringField("html", update.html());
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "event: update\ndata: " + text + "\n\n";
    }
}
