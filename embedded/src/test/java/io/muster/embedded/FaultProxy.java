package io.muster.embedded;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.MembersJson;
import io.muster.keyspace.wire.V2Request;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// A proxy that records a client's requests, and replaces or loses responses. Requests for keys go to an embedded
/// member. The member list names the proxy, so that clients do not bypass it.
public final class FaultProxy implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<String, Answered> canned = new ConcurrentHashMap<>();

    private final Map<String, Runnable> lost = new ConcurrentHashMap<>();
    private final Map<String, Runnable> dropped = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> failing = new ConcurrentHashMap<>();

    private volatile Consumer<String> afterRead = _ -> {};

    /// The member behind the proxy.
    public final MemberKeys keys = new MemberKeys();

    /// One permit for each watch that has begun.
    public final Semaphore watches = new Semaphore(0);

    private record Answered(int status, String body, Map<String, String> headers) {}

    private FaultProxy(HttpServer server) {
        this.server = server;
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /// Starts one on a free port.
    public static FaultProxy start() {
        try {
            return at(HttpServer.create());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// A member on another kind of server, such as HTTPS.
    public static FaultProxy at(HttpServer server) throws IOException {
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        return new FaultProxy(server);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    /// Sets the answer to a request, whatever the keyspace's would be.
    public void answer(String methodAndPath, int status, String body) {
        answer(methodAndPath, status, body, Map.of());
    }

    public void answer(String methodAndPath, int status, String body, Map<String, String> headers) {
        canned.put(methodAndPath, new Answered(status, body, headers));
    }

    /// Applies the next request that starts like this and then responds with 503, as if its response were lost.
    ///
    /// @param meanwhile runs before the response
    public void loseResponse(String start, Runnable meanwhile) {
        lost.put(start, meanwhile);
    }

    /// Responds with 503 to the next requests that start like this, without applying them.
    public void fail(String start, int times) {
        failing.put(start, new AtomicInteger(times));
    }

    /// The same for one request.
    ///
    /// @param meanwhile runs before the response
    public void fail(String start, Runnable meanwhile) {
        dropped.put(start, meanwhile);
    }

    /// Runs an action with the path of each read of a key, before its response.
    public void afterRead(Consumer<String> action) {
        afterRead = action;
    }

    /// Lets the keyspace respond to a request again.
    public void restore(String methodAndPath) {
        canned.remove(methodAndPath);
    }

    /// Method, path, query and body of each request so far, with its user if there is one.
    public List<String> requests() {
        return requests;
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
        keys.close();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String methodAndPath =
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        requests.add(describe(exchange, body));
        if (disturb(exchange, methodAndPath, body)) {
            reply(exchange, 503, new byte[0]);
            return;
        }
        Answered answered = canned.get(methodAndPath);
        if (answered != null) {
            answered.headers().forEach(exchange.getResponseHeaders()::set);
            reply(exchange, answered.status(), answered.body().getBytes(StandardCharsets.UTF_8));
        } else if (exchange.getRequestURI().getPath().startsWith("/v2/keys")) {
            relay(exchange, body);
        } else {
            switch (methodAndPath) {
                case "GET /v2/members" -> reply(exchange, 200, MembersJson.write(List.of(self())));
                case "GET /v2/members/leader" -> reply(exchange, 200, MembersJson.write(self()));
                case "GET /health" -> reply(exchange, 200, "{\"health\": \"true\"}".getBytes(StandardCharsets.UTF_8));
                default -> reply(exchange, 404, "404 page not found\n".getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private void relay(HttpExchange exchange, String body) throws IOException {
        HttpResponse<InputStream> response = forward(exchange, body);
        if (String.valueOf(exchange.getRequestURI().getQuery()).contains("wait=true")) {
            watches.release();
        }
        response.headers().firstValue("X-Etcd-Index").ifPresent(index -> exchange.getResponseHeaders()
                .set("X-Etcd-Index", index));
        try (InputStream content = response.body()) {
            byte[] bytes = content.readAllBytes();
            if (exchange.getRequestMethod().equals("GET")) {
                afterRead.accept(exchange.getRequestURI().getPath());
            }
            reply(exchange, response.statusCode(), bytes);
        }
    }

    private HttpResponse<InputStream> forward(HttpExchange exchange, String body) {
        return keys.send(
                new V2Request(
                        exchange.getRequestMethod(), exchange.getRequestURI().toString(), body),
                HttpResponse.BodyHandlers.ofInputStream());
    }

    private boolean disturb(HttpExchange exchange, String request, String body) throws IOException {
        for (Map<String, Runnable> rules : List.of(lost, dropped)) {
            for (String start : List.copyOf(rules.keySet())) {
                Runnable meanwhile = request.startsWith(start) ? rules.remove(start) : null;
                if (meanwhile != null) {
                    if (rules == lost) {
                        forward(exchange, body).body().close();
                    }
                    meanwhile.run();
                    return true;
                }
            }
        }
        return failing.entrySet().stream()
                .anyMatch(rule ->
                        request.startsWith(rule.getKey()) && rule.getValue().getAndDecrement() > 0);
    }

    private MemberInfo self() {
        return new MemberInfo(0xbeef, "one", List.of("http://127.0.0.1:2380"), List.of(url()));
    }

    private static String describe(HttpExchange exchange, String body) {
        String credentials = exchange.getRequestHeaders().getFirst("Authorization");
        return exchange.getRequestMethod() + " " + exchange.getRequestURI() + (body.isEmpty() ? "" : " " + body)
                + (credentials == null ? "" : " as " + credentials);
    }

    private static void reply(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
