package io.muster.bench.chaos;

import io.muster.testing.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// A watch on the run's directory at one member, which misses no event. A stream returns new events. Long polls
/// with `waitIndex` return those between the last known event and the stream's beginning. It restarts after each
/// lost connection. It has one virtual thread.
final class MemberWatch implements AutoCloseable {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int HISTORY_OVERRUN = 400;
    private static final String OPTIONS = "?recursive=true&wait=true";

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_LIMIT)
            .build();
    private final String name;
    private final String url;
    private final WatchCheck check;
    private final LifetimeCheck lifetimes;
    private final Violations violations;
    private final long first;
    private final Thread thread;
    private volatile boolean ending;
    private volatile long last;

    private MemberWatch(ChaosMember member, String folder, long first, Evidence evidence) {
        this.name = member.name();
        this.url = member.client().base() + "/v2/keys" + folder + OPTIONS;
        this.check = evidence.watches();
        this.lifetimes = evidence.lifetimes();
        this.violations = evidence.violations();
        this.first = first;
        this.last = first;
        this.thread = Thread.ofVirtual().unstarted(this::run);
    }

    /// @param first the index after which it begins
    static MemberWatch start(ChaosMember member, String folder, long first, Evidence evidence) {
        MemberWatch watch = new MemberWatch(member, folder, first, evidence);
        watch.thread.start();
        return watch;
    }

    /// Waits for the event with an index.
    ///
    /// @throws IllegalStateException when it does not arrive
    void awaitIndex(long index) {
        Eventually.await(
                "the watch of " + name + " to tell of index " + index,
                ANSWER_LIMIT.multipliedBy(3),
                () -> last,
                seen -> seen >= index);
    }

    @Override
    public void close() {
        ending = true;
        http.shutdownNow();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (!ending) {
                try {
                    follow();
                } catch (IOException e) {
                    // The member is down or paused, so the watch reconnects later.
                }
                if (!ending) {
                    check.reconnected();
                    Thread.sleep(PAUSE);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            violations.add("the watch of " + name + " got an invalid answer: " + e);
        }
    }

    private void follow() throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "&stream=true"))
                .timeout(ANSWER_LIMIT)
                .build();
        var stream = http.send(request, BodyHandlers.ofInputStream());
        try (var lines = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
            if (stream.statusCode() != 200) {
                throw new IOException("status " + stream.statusCode());
            }
            long position = index(stream);
            catchUp(position);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                position = take(position, line);
            }
        }
    }

    // A restarted member may lag behind its earlier events, and then repeats some.
    private long take(long position, String line) throws IOException {
        WatchedEvent event = WatchedEvent.parse(line);
        // A new member may apply entries that precede this watch.
        if (event.index() <= first && position < event.index()) {
            return event.index();
        }
        check.saw(name, Math.max(first, position), event);
        if (event.action().equals("expire")) {
            lifetimes.expired(event.previousIndex());
        }
        last = Math.max(last, event.index());
        return event.index();
    }

    private void catchUp(long to) throws IOException, InterruptedException {
        while (last < to) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + "&waitIndex=" + (last + 1)))
                    .timeout(ANSWER_LIMIT)
                    .build();
            var reply = http.send(request, BodyHandlers.ofString());
            if (reply.statusCode() == HISTORY_OVERRUN) {
                check.overrun(name, last, to);
                last = to;
            } else if (reply.statusCode() == 200) {
                take(last, reply.body());
            } else {
                throw new IOException("status " + reply.statusCode());
            }
        }
    }

    private static long index(HttpResponse<?> response) {
        return response.headers()
                .firstValueAsLong("X-Etcd-Index")
                .orElseThrow(() -> new IllegalStateException("a watch without X-Etcd-Index"));
    }
}
