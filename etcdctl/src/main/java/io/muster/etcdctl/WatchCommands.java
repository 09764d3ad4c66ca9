package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.keyspace.Event;
import io.muster.keyspace.WatchRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/// The commands that wait for events. Users normally end them with an interrupt.
record WatchCommands(Cluster cluster, Output output) {
    /// Prints the next event, or all of them. Changes of directories are skipped.
    ///
    /// @param cursor stores the position between runs; null for none
    ExitCode watch(WatchRequest follow, @Nullable WatchCursor cursor) throws CommandFailure {
        try (var _ = new InterruptExit(output.terminal())) {
            EventPoller events = begin(follow, cursor);
            boolean wanted = true;
            while (wanted) {
                KeysResponse answer = events.next();
                Event event = answer.event();
                boolean read = event.node().dir() || print(follow, answer);
                if (read && cursor != null) {
                    cursor.save(answer);
                }
                wanted = event.node().dir() || (read && follow.stream());
            }
        }
        return ExitCode.OK;
    }

    private EventPoller begin(WatchRequest follow, @Nullable WatchCursor cursor) throws CommandFailure {
        return cursor == null
                ? new EventPoller(cluster, follow, follow.stream(), output.terminal())
                : cursor.resume(follow, cluster, output.terminal());
    }

    private boolean print(WatchRequest follow, KeysResponse answer) {
        Event event = answer.event();
        if (follow.recursive()) {
            output.terminal()
                    .out()
                    .print(output.terminal()
                                    .palette()
                                    .heading("[" + event.action().word() + "] "
                                            + event.node().key())
                            + "\n");
        }
        return output.print(event, answer.storeIndex());
    }

    /// Runs a program for each event, one at a time and in order. Another thread receives events meanwhile, so a
    /// slow program misses none that the server's limited history drops.
    ///
    /// @param cursor stores the last event for which the program has ended; null for none
    ExitCode execute(WatchRequest follow, @Nullable WatchCursor cursor, List<String> words)
            throws CommandFailure, InterruptedException {
        BlockingQueue<WatchItem> items = new LinkedBlockingQueue<>();
        try (var _ = new InterruptExit(output.terminal())) {
            EventPoller events = begin(follow, cursor);
            Thread.ofPlatform().daemon().name("watch").start(() -> listen(events, items));
            while (true) {
                switch (items.take()) {
                    case WatchItem.Change change -> {
                        react(words, change.response().event());
                        if (cursor != null) {
                            cursor.save(change.response());
                        }
                    }
                    case WatchItem.End end -> throw end.reason();
                }
            }
        }
    }

    private static void listen(EventPoller events, BlockingQueue<WatchItem> items) {
        try {
            while (true) {
                items.add(new WatchItem.Change(events.next()));
            }
        } catch (CommandFailure e) {
            items.add(new WatchItem.End(e));
        } catch (RuntimeException e) {
            // Without this, the main thread would wait for ever.
            items.add(new WatchItem.End(CommandFailure.error(ExitCode.SERVER_ERROR, e.toString())));
            throw e;
        }
    }

    private void react(List<String> words, Event event) throws CommandFailure, InterruptedException {
        if (event.node().dir()) {
            output.terminal().printError("Ignored dir " + event.node().key() + " change");
            return;
        }
        Map<String, String> variables = Map.of(
                "ETCD_WATCH_ACTION", event.action().word(),
                "ETCD_WATCH_KEY", event.node().key().path(),
                "ETCD_WATCH_VALUE", Output.value(event.node()),
                "ETCD_WATCH_MODIFIED_INDEX", Long.toUnsignedString(event.node().modifiedIndex()));
        UserProgram.start(words, variables).waitFor();
    }

    private sealed interface WatchItem {
        record Change(KeysResponse response) implements WatchItem {}

        record End(CommandFailure reason) implements WatchItem {}
    }
}
