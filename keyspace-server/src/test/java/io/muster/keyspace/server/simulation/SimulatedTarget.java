package io.muster.keyspace.server.simulation;

import io.muster.backup.store.ObjectStore;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.storage.SnapshotContent;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// A bucket in memory. Each request of a process takes time, in which anything else may happen.
final class SimulatedTarget {
    private static final int USUAL_MILLIS = 5;
    private static final long LATE_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private final Timeline timeline;
    private final RandomGenerator random;
    private final WriteLedger ledger;
    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final Set<Long> cutOff = new HashSet<>();
    private boolean down;
    private boolean failed;
    private boolean slowed;
    private boolean writeOnce;
    private int latencyMillis = USUAL_MILLIS;
    private int failingPercent;

    SimulatedTarget(Timeline timeline, RandomGenerator random, WriteLedger ledger) {
        this.timeline = timeline;
        this.random = random;
        this.ledger = ledger;
    }

    void goDown() {
        down = true;
    }

    void cutOff(long machine) {
        cutOff.add(machine);
    }

    void slowDown(int millis) {
        latencyMillis = Math.max(millis, USUAL_MILLIS);
        slowed |= millis > USUAL_MILLIS;
    }

    /// Lets some requests fail. Such a put may still take effect, at once or seconds later.
    void failSome(int percent) {
        failingPercent = percent;
    }

    void heal() {
        down = false;
        cutOff.clear();
        latencyMillis = USUAL_MILLIS;
        failingPercent = 0;
    }

    /// From now on, no object can be replaced or deleted.
    void makeWriteOnce() {
        writeOnce = true;
    }

    /// Whether any request has failed or was slow.
    boolean hasHeldUpAMember() {
        return failed || slowed;
    }

    boolean isReachableFrom(long machine) {
        return !down && !cutOff.contains(machine);
    }

    /// The target without faults or delays, for any thread while the world stands still.
    ObjectStore direct() {
        return new Client(_ -> WriteLedger.Content.NONE);
    }

    /// The target for the lockstep threads of a process.
    ///
    /// @param contents tells which client writes an object of this name has
    ObjectStore from(SimulatedProcess process, long machine, Function<String, WriteLedger.Content> contents) {
        return new Client(contents) {
            @Override
            void travel() throws IOException {
                var _ = process.await(
                        new CompletableFuture<>(), Duration.ofNanos(random.nextLong(latencyMillis * 1_000_000L)));
                if (!isReachableFrom(machine) || random.nextInt(100) < failingPercent) {
                    failed = true;
                    throw new IOException("the request has timed out");
                }
            }

            @Override
            void send(Runnable put) throws IOException {
                try {
                    travel();
                } catch (IOException e) {
                    if (isReachableFrom(machine) && random.nextBoolean()) {
                        timeline.after(random.nextLong(LATE_NANOS_MAX), put);
                    }
                    throw e;
                }
                put.run();
                travel();
            }
        };
    }

    private class Client implements ObjectStore {
        private final Function<String, WriteLedger.Content> contents;

        Client(Function<String, WriteLedger.Content> contents) {
            this.contents = contents;
        }

        /// A request or a response is on its way.
        void travel() throws IOException {}

        void send(Runnable put) throws IOException {
            put.run();
        }

        @Override
        public void put(String name, SnapshotContent content) throws IOException {
            var bytes = new ByteArrayOutputStream();
            content.writeTo(bytes);
            byte[] object = bytes.toByteArray();
            WriteLedger.Content writes = contents.apply(name);
            boolean[] refused = {false};
            send(() -> {
                refused[0] = writeOnce && objects.containsKey(name);
                if (!refused[0]) {
                    objects.put(name, object);
                    ledger.stored(name, writes);
                }
            });
            if (refused[0]) {
                throw new IOException("the bucket forbids replacing " + name);
            }
        }

        @Override
        public void get(String name, Reader reader) throws IOException {
            travel();
            byte[] object = objects.get(name);
            if (object == null) {
                throw new NoSuchFileException(name);
            }
            reader.read(new ByteArrayInputStream(object));
        }

        @Override
        public void list(String folder, String after, String before, Visitor visitor) throws IOException {
            travel();
            List<Map.Entry<String, Integer>> found = new ArrayList<>();
            objects.subMap(folder, folder + Character.MAX_VALUE).forEach((path, object) -> {
                String name = path.substring(folder.length());
                if (!name.contains("/") && name.compareTo(after) > 0 && name.compareTo(before) < 0) {
                    found.add(Map.entry(name, object.length));
                }
            });
            Collections.shuffle(found, random);
            for (Map.Entry<String, Integer> each : found) {
                visitor.visit(each.getKey(), each.getValue());
            }
        }

        @Override
        public List<String> folders() throws IOException {
            travel();
            return objects.keySet().stream()
                    .filter(name -> name.contains("/"))
                    .map(name -> name.substring(0, name.indexOf('/')))
                    .distinct()
                    .toList();
        }

        @Override
        public void delete(String name) throws IOException {
            travel();
            if (writeOnce) {
                throw new IOException("the bucket forbids deleting " + name);
            }
            if (objects.remove(name) != null) {
                ledger.deleted(name);
            }
        }

        // A put is atomic here.
        @Override
        public void discardUnfinished(String folder, Instant now, Instant superseded) {}

        @Override
        public void close() {}
    }
}
