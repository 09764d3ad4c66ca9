package io.muster.bench.overload;

import io.muster.testing.WireClient;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.LongAdder;

/// A client that uses every limit of a discovery service fully, with values of all sizes. It remembers every
/// acknowledged value.
final class FillingClient {
    private static final int VALUE_CHARS_MAX = 4_000;
    private static final int REPORT_CHARS_MAX = 8_000;
    private static final int HEAD_CHARS_MAX = 15_000;
    private static final int WAITS = 40;
    // The limit of new tokens an hour for one address.
    private static final int STEPS_AN_ADDRESS = 900;

    private final int number;
    private final URI service;
    private final Random random;
    private final List<Kept> kept = new ArrayList<>();
    private final Deque<WireClient> waiting = new ArrayDeque<>();
    private final LongAdder refused;

    /// The acknowledged content of one token.
    ///
    /// @param path the token's path
    /// @param founders values by id; late registrations are not stored
    private record Kept(String path, int size, Map<String, String> founders, Map<String, String> reports) {}

    /// @param refused counts rejections
    FillingClient(int number, URI service, long seed, LongAdder refused) {
        this.number = number;
        this.service = service;
        this.random = new Random(seed + number);
        this.refused = refused;
    }

    /// Sends requests until the deadline.
    void fill(long endNanos) throws IOException {
        for (int address = 0; System.nanoTime() < endNanos; address++) {
            String from = "127." + (10 + number) + "." + address / 250 + "." + (1 + address % 250);
            try (WireClient caller = WireClient.from(from, service)) {
                for (int step = 0; step < STEPS_AN_ADDRESS && System.nanoTime() < endNanos; step++) {
                    step(caller, from);
                }
            }
        }
        for (WireClient caller : waiting) {
            caller.close();
        }
    }

    /// Checks all acknowledged content.
    ///
    /// @param service the current URL of the service
    /// @throws IllegalStateException naming missing content
    long check(URI service) throws IOException {
        long found = 0;
        try (WireClient caller = WireClient.from("127.9.0." + (1 + number), service)) {
            for (Kept token : kept) {
                String listing = asked(caller, token.path());
                for (Map.Entry<String, String> founder : token.founders().entrySet()) {
                    require(listing, "\"" + founder.getValue() + "\"", token.path() + "/" + founder.getKey());
                }
                for (Map.Entry<String, String> report : token.reports().entrySet()) {
                    String path = token.path() + "/_report/" + report.getKey();
                    require(asked(caller, path), report.getValue(), path);
                }
                found += 1 + token.founders().size() + token.reports().size();
            }
        }
        return found;
    }

    private void step(WireClient caller, String from) throws IOException {
        int chance = random.nextInt(100);
        if (kept.isEmpty() || chance < 15) {
            int size = random.nextInt(20) == 0 ? 100 : 1 + random.nextInt(9);
            WireClient.Answer answer = counted(caller.exchange("GET", "/new?size=" + size));
            if (answer.ok()) {
                String path = answer.body().substring(answer.body().lastIndexOf('/'));
                kept.add(new Kept(path, size, new LinkedHashMap<>(), new LinkedHashMap<>()));
            }
            return;
        }
        Kept token = kept.get(kept.size() - 1 - random.nextInt(Math.min(kept.size(), 20)));
        if (chance < 65) {
            register(caller, token);
        } else if (chance < 80) {
            report(caller, token);
        } else if (chance < 85) {
            await(from, token);
        } else if (chance < 90) {
            counted(caller.exchange("PUT", token.path() + "/large", "value=" + "v".repeat(random.nextInt(64_000))));
        } else {
            counted(caller.exchange("GET", token.path() + (random.nextBoolean() ? "" : "/_status")));
        }
    }

    private void register(WireClient caller, Kept token) throws IOException {
        String id = "%016x".formatted(random.nextLong()).repeat(random.nextInt(10) == 0 ? 15 : 1);
        StringBuilder value = new StringBuilder();
        int length = random.nextInt(4) == 0 ? random.nextInt(VALUE_CHARS_MAX) : 1;
        for (int url = 0; value.length() < length; url++) {
            value.append(url == 0 ? "" : ",")
                    .append("n" + id.hashCode() + "=http://h" + id.hashCode() + "-" + url + ":1");
        }
        boolean founder = token.founders().size() < token.size();
        if (counted(BootstrapClients.put(caller, token.path() + "/" + id + "?prevExist=false", value.toString()))
                        .ok()
                && founder) {
            token.founders().put(id, value.toString());
        }
    }

    private void report(WireClient caller, Kept token) throws IOException {
        if (token.founders().isEmpty()) {
            return;
        }
        String id = token.founders().keySet().iterator().next();
        String text = String.valueOf("x\"\u001b\u00e9\u20ac".charAt(random.nextInt(5)))
                .repeat(1 + random.nextInt(REPORT_CHARS_MAX) / 2);
        if (counted(caller.exchange("PUT", token.path() + "/_report/" + id, text))
                .ok()) {
            token.reports().put(id, text);
        }
    }

    // Opens a watch with the largest allowed head. The oldest watch ends when there are enough.
    private void await(String from, Kept token) throws IOException {
        WireClient caller = WireClient.from(from, service);
        waiting.add(caller);
        Map<String, String> headers = Map.of("X-Large", "h".repeat(random.nextInt(HEAD_CHARS_MAX)));
        caller.sendGet(token.path() + "?wait=true&recursive=true", headers);
        if (waiting.size() > WAITS) {
            waiting.remove().close();
        }
    }

    private WireClient.Answer counted(WireClient.Answer answer) {
        if (!answer.ok()) {
            refused.increment();
        }
        return answer;
    }

    // The check sends requests as fast as allowed, and waits after each rejection.
    private static String asked(WireClient caller, String path) throws IOException {
        while (true) {
            WireClient.Answer answer = caller.exchange("GET", path);
            if (answer.status() != 429) {
                return answer.required().body();
            }
            try {
                Thread.sleep(1_000);
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }
    }

    private static void require(String body, String part, String path) {
        if (!body.contains(part)) {
            throw new IllegalStateException(path + " was acknowledged and is not there");
        }
    }
}
