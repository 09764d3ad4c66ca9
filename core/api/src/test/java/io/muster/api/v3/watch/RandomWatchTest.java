package io.muster.api.v3.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest.FilterType;
import io.muster.grpc.v3.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random writes, watches, stalls, snapshots and compactions. After each response, a watch must have got exactly the
/// events up to the revision in its header.
class RandomWatchTest {
    private static final String LARGE = "x".repeat(60_000);

    private record Change(String key, long revision, boolean deleted) {}

    /// @param upTo the revision up to which it has got all events
    private record Model(String from, String to, boolean noPut, long upTo) {}

    private final ManualMember member = new ManualMember(16 << 20);
    private final List<Change> history = new ArrayList<>();
    private final TreeSet<String> keys = new TreeSet<>();
    private final List<Client> clients =
            new ArrayList<>(Stream.generate(Client::new).limit(3).toList());
    private long nextId = 1;
    private int events;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void watchesSeeEachEventOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        member.loopPaused = true;
        member.readersPaused = true;
        for (int step = 0; step < 2500; step++) {
            act(random, clients.get(random.nextInt(clients.size())));
            clients.forEach(Client::check);
            clients.replaceAll(this::unlessStalled);
        }
        member.loopPaused = false;
        member.readersPaused = false;
        clients.forEach(client -> client.watching.stream.setReady(true));
        for (int i = 0; i < 10; i++) {
            write(random);
        }
        clients.forEach(client -> client.watching.requestProgress());
        for (Client client : clients) {
            client.check();
            client.watches.values().forEach(watch -> assertEquals(revision(), watch.upTo()));
        }
        assertTrue(events > 1000, "only " + events + " events");
        clients.forEach(client -> client.watching.stream.close());
        member.advance(Duration.ofMillis(100));
        assertEquals(0, member.log.openViews());
        for (String metric : List.of("watcher", "slow_watcher", "pending_events", "watch_stream")) {
            assertEquals(0, member.metric(metric), metric);
        }
    }

    /// A client that has read nothing for minutes may lose its stream.
    private Client unlessStalled(Client client) {
        if (!client.watching.stream.hasEnded()) {
            return client;
        }
        assertTrue(client.watching.stream.awaitEnd().orElseThrow().text().contains("has read nothing"));
        return new Client();
    }

    private void act(Random random, Client client) {
        int dice = random.nextInt(200);
        if (dice < 70) {
            write(random);
        } else if (dice < 120) {
            runSome(member.scheduler.loop, random.nextInt(12));
        } else if (dice < 160) {
            runSome(member.scheduler.readers, 2);
        } else if (dice < 170) {
            client.watching.stream.setReady(random.nextInt(3) > 0);
        } else if (dice < 178) {
            client.create(random);
        } else if (dice < 184) {
            client.watching.cancel(random.nextLong(nextId));
        } else if (dice < 193) {
            client.watching.requestProgress();
        } else if (dice < 195) {
            member.advance(Duration.ofMinutes(11));
        } else if (dice < 197) {
            member.log.bySnapshot(() -> write(random));
        } else if (dice < 199) {
            for (int i = 0; i < 20; i++) {
                write(random);
            }
        } else if (revision() - 60 > member.log.state().compactRevision()) {
            member.compact(revision() - random.nextInt(60));
        }
    }

    private void write(Random random) {
        String key = letter(random.nextInt(8));
        if (random.nextInt(5) > 0) {
            keys.add(key);
            history.add(new Change(key, member.client.put(key, random.nextInt(4) == 0 ? LARGE : "v"), false));
        } else {
            String end = letter(random.nextInt(key.charAt(0) - 'a' + 1, 9));
            long revision = member.delete(key, end);
            keys.subSet(key, end).forEach(deleted -> history.add(new Change(deleted, revision, true)));
            keys.subSet(key, end).clear();
        }
    }

    private long revision() {
        return member.log.state().revision();
    }

    private static void runSome(Queue<Runnable> tasks, int count) {
        for (int i = 0; i < count && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    private static String letter(int number) {
        return Character.toString('a' + number);
    }

    private final class Client {
        final Watching watching = new Watching(member.client);
        final Map<Long, Model> requested = new HashMap<>();
        final Map<Long, Model> watches = new HashMap<>();

        void create(Random random) {
            int first = random.nextInt(8);
            long start = random.nextBoolean() ? 0 : Math.max(1, revision() + random.nextInt(-80, 4));
            var watch =
                    new Model(letter(first), letter(random.nextInt(first + 1, 9)), random.nextInt(4) == 0, start - 1);
            requested.put(nextId, watch);
            watching.create(Watching.range(watch.from(), watch.to())
                    .setWatchId(nextId++)
                    .setStartRevision(start)
                    .setPrevKv(random.nextBoolean())
                    .setProgressNotify(random.nextBoolean())
                    .addAllFilters(watch.noPut() ? List.of(FilterType.NOPUT) : List.of()));
        }

        void check() {
            for (WatchResponse response : watching.stream.drain()) {
                long id = response.getWatchId();
                long revision = response.getHeader().getRevision();
                if (response.getCreated()) {
                    Model watch = Objects.requireNonNull(requested.remove(id));
                    watches.put(id, watch.upTo() < 0 ? at(watch, revision) : watch);
                } else if (response.getCanceled()) {
                    Model watch = watches.remove(id);
                    long compacted = response.getCompactRevision();
                    assertTrue(compacted == 0 || (watch != null && watch.upTo() + 1 < compacted));
                } else if (id == -1) {
                    watches.replaceAll((_, watch) -> advance(watch, revision, List.of()));
                } else {
                    watches.put(
                            id, advance(Objects.requireNonNull(watches.get(id)), revision, response.getEventsList()));
                }
            }
        }

        private Model advance(Model watch, long revision, List<Event> received) {
            assertTrue(revision >= watch.upTo(), () -> watch + " goes back to " + revision);
            List<Change> expected = history.stream()
                    .filter(change -> change.revision() > watch.upTo() && change.revision() <= revision)
                    .filter(change -> change.key().compareTo(watch.from()) >= 0
                            && change.key().compareTo(watch.to()) < 0)
                    .filter(change -> change.deleted() || !watch.noPut())
                    .toList();
            assertEquals(
                    expected,
                    received.stream()
                            .map(event -> new Change(
                                    event.getKv().getKey().toStringUtf8(),
                                    V3Watch.revision(event),
                                    event.getType() == Event.EventType.DELETE))
                            .toList());
            events += received.size();
            return at(watch, revision);
        }

        private static Model at(Model watch, long revision) {
            return new Model(watch.from(), watch.to(), watch.noPut(), revision);
        }
    }
}
