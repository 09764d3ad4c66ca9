package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.FirstChange;
import io.muster.etcdctl.v3.Invocation;
import io.muster.keyspace.WatchRequest;
import io.muster.keyspace.wire.ApiUse.Fact;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// `watch` of a key that neither API has yet. The first write decides which one is meant.
final class WatchOfBoth {
    private static final long FIRST_PAUSE_MILLIS = 200;
    private static final long LONGEST_PAUSE_MILLIS = 2000;
    private static final long FIRST_REVISION = 2;

    private final Cluster cluster;
    private final Output output;
    private final V3Line v3;
    private final BlockingQueue<Outcome> outcomes = new LinkedBlockingQueue<>();

    private sealed interface Outcome {
        record V2Event(KeysResponse response) implements Outcome {}

        record V3Event(long revision) implements Outcome {}

        record V3Failure(String reason) implements Outcome {}

        record Failure(CommandFailure cause) implements Outcome {}
    }

    WatchOfBoth(Cluster cluster, Output output, V3Line v3) {
        this.cluster = cluster;
        this.output = output;
        this.v3 = v3;
    }

    ExitCode run(WatchRequest request, ApiProbe probe) throws CommandFailure, InterruptedException {
        List<Thread> threads = List.of(
                Thread.ofPlatform().daemon().start(() -> awaitV2(request)),
                Thread.ofPlatform().daemon().start(() -> awaitV3(probe)));
        Outcome first;
        try (var _ = new InterruptExit(output.terminal())) {
            first = outcomes.take();
            if (first instanceof Outcome.V3Failure(String reason)) {
                // It is no error, because a v2 script needs no access to v3.
                output.terminal()
                        .printError("Warning: watching only the v2 key, because the v3 watch failed: " + reason
                                + "\nSet ETCDCTL_API=3 for the v3 key, with --user if it needs one, or ETCDCTL_API=2"
                                + " for the v2 key.");
                first = outcomes.take();
            }
        } finally {
            threads.forEach(Thread::interrupt);
        }
        if (first instanceof Outcome.V2Event(KeysResponse response)) {
            var _ = output.print(response.event(), response.storeIndex());
            return ExitCode.OK;
        }
        if (first instanceof Outcome.V3Event(long revision)) {
            return v3.watchFrom(revision);
        }
        throw ((Outcome.Failure) first).cause();
    }

    private void awaitV2(WatchRequest request) {
        EventPoller events = new EventPoller(cluster, request, false, output.terminal());
        try {
            KeysResponse response = events.next();
            while (response.event().node().dir()) {
                response = events.next();
            }
            outcomes.add(new Outcome.V2Event(response));
        } catch (CommandFailure e) {
            outcomes.add(new Outcome.Failure(e));
        } catch (RuntimeException e) {
            // Without this, the main thread would wait for ever.
            outcomes.add(new Outcome.Failure(CommandFailure.error(ExitCode.SERVER_ERROR, e.toString())));
            throw e;
        }
    }

    private void awaitV3(ApiProbe atStart) {
        try {
            // A v3 watch would make a member that serves only v2 load its v3 libraries. The history has what is missed.
            long pause = FIRST_PAUSE_MILLIS;
            for (ApiProbe now = atStart; !now.use().has(Fact.V3_KEYS); now = ApiProbe.of(cluster)) {
                Thread.sleep(pause);
                pause = Math.min(pause * 5 / 4, LONGEST_PAUSE_MILLIS);
            }
            try (Invocation run = v3.open("watch")) {
                long from = atStart.use().has(Fact.V3_KEYS) ? 0 : FIRST_REVISION;
                outcomes.add(new Outcome.V3Event(FirstChange.await(run, from)));
            }
        } catch (CommandFailure e) {
            outcomes.add(new Outcome.V3Failure(e.lines().replaceFirst("^Error: +", "")));
        } catch (InterruptedException e) {
            // The v2 watch has ended.
        } catch (RuntimeException e) {
            outcomes.add(new Outcome.V3Failure(e.toString()));
            throw e;
        }
    }
}
