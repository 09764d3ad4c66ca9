package io.muster.keyspace.server;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A client's WebSocket to the JSON gateway.
final class GatewaySocket implements WebSocket.Listener, AutoCloseable {
    static final String END = "end";

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();
    private final HttpClient http;
    private @Nullable WebSocket socket;
    private int status = 101;

    /// @param http closed with this
    GatewaySocket(HttpClient http, String url, UnaryOperator<WebSocket.Builder> options) throws Exception {
        this.http = http;
        try {
            socket = options.apply(http.newWebSocketBuilder())
                    .buildAsync(URI.create(url.replaceFirst("^http", "ws")), this)
                    .get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof WebSocketHandshakeException refused)) {
                throw e;
            }
            status = refused.getResponse().statusCode();
        }
    }

    GatewaySocket(String url) throws Exception {
        this(HttpClient.newHttpClient(), url, UnaryOperator.identity());
    }

    /// The HTTP status of the handshake.
    int status() {
        return status;
    }

    String protocol() {
        return Objects.requireNonNull(socket).getSubprotocol();
    }

    /// Sends a message, and returns the next one that arrives.
    String ask(String text) throws InterruptedException {
        var _ = Objects.requireNonNull(socket)
                .sendText(text, true)
                .exceptionally(_ -> null)
                .join();
        return next();
    }

    String next() throws InterruptedException {
        return Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS), "no message");
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
        partial.append(text);
        if (last) {
            received.add(partial.toString());
            partial.setLength(0);
        }
        from.request(1);
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket from, int code, String reason) {
        received.add(END);
        return null;
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
        received.add(END);
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.abort();
        }
        http.shutdownNow();
    }
}
