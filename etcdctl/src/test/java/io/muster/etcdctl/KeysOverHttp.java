package io.muster.etcdctl;

import com.sun.net.httpserver.HttpExchange;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.Event;
import io.muster.keyspace.Failure;
import io.muster.keyspace.Key;
import io.muster.keyspace.KeyCommand;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.keyspace.Watch;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.store.LocalKeyspace;
import io.muster.keyspace.wire.EventJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// The part of `/v2/keys` that the command line uses.
final class KeysOverHttp {
    final LocalKeyspace keyspace;

    /// One permit for each watch that has begun.
    final Semaphore begun = new Semaphore(0);

    KeysOverHttp(LocalKeyspace keyspace) {
        this.keyspace = keyspace;
    }

    /// Writes a file like another client.
    void set(String key, String value) {
        keyspace.submit(new Command.Set(Key.of(key), false, value, null, false)).join();
    }

    void handle(HttpExchange exchange, String body) throws IOException {
        Key key = key(exchange);
        Map<String, String> fields = fields(exchange, body);
        switch (exchange.getRequestMethod()) {
            case "GET" -> {
                if (isSet(fields, "wait")) {
                    hold(exchange, key, fields);
                } else {
                    Read.Consistency consistency =
                            isSet(fields, "quorum") ? Read.Consistency.LINEARIZABLE : Read.Consistency.LOCAL;
                    send(
                            exchange,
                            keyspace.get(new Read(
                                            key, isSet(fields, "recursive"), isSet(fields, "sorted"), consistency))
                                    .join());
                }
            }
            case "POST", "PUT", "DELETE" -> send(exchange, write(exchange, body));
            default -> TestMember.reply(exchange, 405, new byte[0]);
        }
    }

    /// Applies a write without responding.
    Outcome write(HttpExchange exchange, String body) {
        Key key = key(exchange);
        Map<String, String> fields = fields(exchange, body);
        return submit(
                switch (exchange.getRequestMethod()) {
                    case "POST" -> new Command.CreateInOrder(key, false, fields.getOrDefault("value", ""), ttl(fields));
                    case "PUT" -> put(key, fields);
                    default -> delete(key, fields);
                });
    }

    private static Key key(HttpExchange exchange) {
        return Key.of(exchange.getRequestURI().getPath().substring("/v2/keys".length()));
    }

    private static Map<String, String> fields(HttpExchange exchange, String body) {
        Map<String, String> fields = new HashMap<>();
        read(exchange.getRequestURI().getRawQuery(), fields);
        read(body, fields);
        return fields;
    }

    private Outcome submit(KeyCommand command) {
        return keyspace.submit(command).join();
    }

    private static KeyCommand put(Key key, Map<String, String> fields) {
        boolean dir = isSet(fields, "dir");
        String value = fields.getOrDefault("value", "");
        Condition condition = condition(fields);
        if (!condition.prevValue().isEmpty() || condition.prevIndex() != 0) {
            return new Command.CompareAndSwap(key, value, ttl(fields), condition, false);
        }
        return switch (fields.getOrDefault("prevExist", "")) {
            case "true" -> new Command.Update(key, dir, value, ttl(fields), isSet(fields, "refresh"));
            case "false" -> new Command.Create(key, dir, value, ttl(fields));
            default -> new Command.Set(key, dir, value, ttl(fields), false);
        };
    }

    private static KeyCommand delete(Key key, Map<String, String> fields) {
        Condition condition = condition(fields);
        return condition.prevValue().isEmpty() && condition.prevIndex() == 0
                ? new Command.Delete(
                        key, isSet(fields, "dir") || isSet(fields, "recursive"), isSet(fields, "recursive"))
                : new Command.CompareAndDelete(key, condition);
    }

    private void hold(HttpExchange exchange, Key key, Map<String, String> fields) throws IOException {
        long since = Long.parseUnsignedLong(fields.getOrDefault("waitIndex", "0"));
        WatchRequest follow = new WatchRequest(key, isSet(fields, "recursive"), false, since);
        exchange.getResponseHeaders().set("X-Etcd-Index", Long.toUnsignedString(keyspace.index()));
        Watch watch = keyspace.watch(follow, new Watch.Listener() {
            @Override
            public void onEvent(Event event) {
                try {
                    TestMember.reply(exchange, 200, EventJson.write(event));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void onClosed(String reason) {
                exchange.close();
            }
        });
        switch (watch) {
            case Watch.Refused refused -> send(exchange, refused.failure());
            case Watch.Answered answered -> TestMember.reply(exchange, 200, EventJson.write(answered.event()));
            case Watch.Begun _ -> {}
        }
        begun.release();
    }

    private static void send(HttpExchange exchange, Outcome outcome) throws IOException {
        exchange.getResponseHeaders().set("X-Etcd-Index", Long.toUnsignedString(outcome.index()));
        int status =
                switch (outcome) {
                    case Event event -> event.created() ? 201 : 200;
                    case Failure failure -> failure.code().status();
                };
        TestMember.reply(exchange, status, EventJson.write(outcome));
    }

    private static Condition condition(Map<String, String> fields) {
        return new Condition(
                fields.getOrDefault("prevValue", ""), Long.parseUnsignedLong(fields.getOrDefault("prevIndex", "0")));
    }

    private static @Nullable Duration ttl(Map<String, String> fields) {
        String seconds = fields.get("ttl");
        return seconds == null ? null : Duration.ofSeconds(Long.parseLong(seconds));
    }

    private static boolean isSet(Map<String, String> fields, String name) {
        return "true".equals(fields.get(name));
    }

    private static void read(@Nullable String encoded, Map<String, String> fields) {
        if (encoded == null || encoded.isEmpty()) {
            return;
        }
        for (String pair : encoded.split("&", -1)) {
            int equals = pair.indexOf('=');
            fields.put(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
        }
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
