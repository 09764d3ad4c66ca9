package io.muster.bench.chaos;

import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.WatchRequest;
import io.muster.grpc.v3.WatchResponse;
import io.muster.mvcc.check.WatchLog;
import io.muster.mvcc.check.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A v3 client that keeps its watches open, asks for progress, and resumes them when their stream ends.
///
/// @param members one of them is chosen for each stream
/// @param records whether it watches all keys and supplies the event log. The others often stay away for a while.
record V3Watch(
        Watcher watcher,
        List<V3Member> members,
        boolean records,
        Random random,
        V3Evidence evidence,
        Set<PlantedBug> plants)
        implements Workload {
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(200);
    private static final int STREAM_MILLIS_MAX = 5_000;
    private static final int ABSENCE_MILLIS_MAX = 2_000;

    @Override
    public void work(BooleanSupplier ending) throws InterruptedException {
        while (!ending.getAsBoolean()) {
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(STREAM_MILLIS_MAX));
            follow(
                    members.get(random.nextInt(members.size())),
                    () -> ending.getAsBoolean() || (!records && System.nanoTime() > end));
            Thread.sleep(
                    records || ending.getAsBoolean()
                            ? PROGRESS_INTERVAL.toMillis()
                            : random.nextInt(ABSENCE_MILLIS_MAX));
        }
    }

    private void follow(V3Member member, BooleanSupplier ending) throws InterruptedException {
        WatchLog stream = watcher.connect("a stream to " + member);
        evidence.streams().add(stream);
        List<WatchRequest> requests = stream.requests();
        try (V3Channel.Call call = member.open(requests.getFirst())) {
            for (WatchRequest request : requests.subList(1, requests.size())) {
                call.send(request);
            }
            long asked = System.nanoTime();
            while (!ending.getAsBoolean()) {
                V3Channel.Reply reply = call.next(PROGRESS_INTERVAL).orElse(null);
                if (reply instanceof V3Channel.Reply.Status
                        || (reply instanceof V3Channel.Reply.Response(WatchResponse response)
                                && !take(stream, response))) {
                    return;
                }
                if (System.nanoTime() - asked > PROGRESS_INTERVAL.toNanos()) {
                    asked = System.nanoTime();
                    call.send(Watcher.PROGRESS_REQUEST);
                }
            }
        }
    }

    private boolean take(WatchLog stream, WatchResponse response) {
        if (records) {
            evidence.events().add(response.getEventsList());
        }
        if (response.getEventsCount() > 1) {
            if (records && plants.contains(PlantedBug.SKIPPED_EVENTS)) {
                return watcher.received(
                        stream,
                        System.nanoTime(),
                        response.toBuilder().removeEvents(0).build());
            }
            if (!records && plants.contains(PlantedBug.EARLY_PROGRESS)) {
                var _ = watcher.received(
                        stream,
                        System.nanoTime(),
                        response.toBuilder().clearEvents().build());
            }
        }
        return watcher.received(stream, System.nanoTime(), response);
    }
}
