package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Arguments.BadFlag;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.WatchCreateRequest;
import io.muster.grpc.v3.WatchResponse;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `watch`, also with a program to run for each event, and with watches read from standard input.
final class WatchCommand {
    private final Invocation run;
    private final Printer out;
    private final List<String> fromVariables;

    /// @param program empty for none
    private record Order(WatchCreateRequest request, List<String> program) {}

    private WatchCommand(Invocation run, List<String> fromVariables) {
        this.run = run;
        this.out = run.printer();
        this.fromVariables = fromVariables;
    }

    static ExitCode watch(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        String key = run.host().variable("ETCDCTL_WATCH_KEY");
        String end = run.host().variable("ETCDCTL_WATCH_RANGE_END");
        if (key.isEmpty() && !end.isEmpty()) {
            throw Invocation.usage("ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=" + GoText.quote(end));
        }
        WatchCommand command = new WatchCommand(
                run, Stream.of(key, end).filter(word -> !word.isEmpty()).toList());
        if (run.line().isSet(StandardCommands.INTERACTIVE)) {
            return command.interact();
        }
        Order order = command.order(run.line(), run.typed());
        try (Watcher watcher = new Watcher(run, order.request())) {
            command.follow(watcher, order.program(), () -> {});
        }
        throw Invocation.failure(Invocation.INTERRUPTED, "watch is canceled by the server");
    }

    private Order order(Arguments line, List<String> typed) throws CommandFailure {
        int separator = typed.indexOf("--");
        List<String> program = separator < 0 ? List.of() : typed.subList(separator + 1, typed.size());
        List<String> keys = line.words().subList(0, Math.max(0, line.words().size() - program.size()));
        if (separator >= 0 && program.isEmpty()) {
            throw Invocation.usage("bad number of arguments (found separator --, but no commands)");
        }
        if (!keys.isEmpty() && !fromVariables.isEmpty()) {
            throw Invocation.usage("bad number of arguments (found conflicting environment key)");
        }
        keys = keys.isEmpty() ? fromVariables : keys;
        if (keys.isEmpty() || keys.size() > 2) {
            throw Invocation.usage("bad number of arguments");
        }
        if (keys.size() == 2 && line.isSet(KvFlags.PREFIX)) {
            throw Invocation.usage("`range_end` and `--prefix` are mutually exclusive");
        }
        GoText.requireText(String.join(" ", program), "the program and its arguments");
        KeySpan span = KeySpan.of(keys, line.isSet(KvFlags.PREFIX), false);
        var request = WatchCreateRequest.newBuilder()
                .setKey(span.key())
                .setRangeEnd(span.end())
                .setStartRevision(line.number(StandardCommands.START_REV))
                .setPrevKv(line.isSet(KvFlags.PREV_KV))
                .setProgressNotify(
                        line.isSet(StandardCommands.PROGRESS) || run.line().isSet(StandardCommands.PROGRESS));
        return new Order(request.build(), program);
    }

    // Returns when the watch is canceled.
    private void follow(Watcher watcher, List<String> program, Runnable created)
            throws CommandFailure, InterruptedException {
        while (true) {
            WatchResponse response;
            try {
                response = watcher.next();
            } catch (CallFailure e) {
                if (e.asFailure().code().equals(ExitCode.NO_CONNECTION)) {
                    throw e.asFailure();
                }
                out.warn("watch was canceled (" + e.text() + ")");
                return;
            }
            if (response.getCanceled() || response.getCompactRevision() != 0) {
                out.warn("watch was canceled (" + Watcher.reason(response) + ")");
                print(response);
                return;
            }
            if (response.getCreated()) {
                created.run();
                continue;
            }
            print(response);
            for (Event event : program.isEmpty() ? List.<Event>of() : response.getEventsList()) {
                execute(program, response.getHeader().getRevision(), event);
            }
        }
    }

    private void execute(List<String> program, long revision, Event event) throws CommandFailure, InterruptedException {
        Map<String, String> variables = Map.of(
                "ETCD_WATCH_REVISION", Long.toString(revision),
                "ETCD_WATCH_EVENT_TYPE", GoText.quote(event.getType().name()),
                "ETCD_WATCH_KEY", GoText.quote(GoText.text(event.getKv().getKey())),
                "ETCD_WATCH_VALUE", GoText.quote(GoText.text(event.getKv().getValue())));
        int status = run.host().run(program, variables).number();
        if (status != 0) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "command [" + program.stream().map(GoText::quote).collect(Collectors.joining(" "))
                            + "] error (exit status " + status + ")");
        }
    }

    private synchronized void print(WatchResponse response) throws CommandFailure {
        List<Event> events = response.getEventsList();
        if (events.isEmpty() && !response.getCanceled()) {
            out.line("progress notify: " + response.getHeader().getRevision());
        }
        out.response(response, () -> events.forEach(this::simple), () -> fields(response), json -> {
            GoJson.PLAIN.object(json.open().member("Header"), response.getHeader());
            json.member("Events", events, GoJson.PLAIN::object);
            json.member("CompactRevision", response.getCompactRevision());
            json.member("Canceled").raw(String.valueOf(response.getCanceled()));
            json.member("Created").raw("false").close();
        });
        out.flush();
    }

    private void simple(Event event) {
        out.line(event.getType().name());
        if (event.hasPrevKv()) {
            out.pair(event.getPrevKv());
        }
        out.pair(event.getKv());
    }

    private void fields(WatchResponse response) {
        out.header(response.getHeader());
        for (Event event : response.getEventsList()) {
            out.field("Type", event.getType().name());
            if (event.hasPrevKv()) {
                out.pairFields("Prev", event.getPrevKv());
            }
            out.pairFields("", event.getKv());
        }
    }

    private interface Task {
        void run() throws CommandFailure, InterruptedException;
    }

    // The input and each watch have a thread. The first failure ends the command.
    private ExitCode interact() throws CommandFailure, InterruptedException {
        run.expect(0, 0, "watch -i reads its keys from standard input");
        var _ = run.client();
        BlockingQueue<CommandFailure> failures = new LinkedBlockingQueue<>();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        Consumer<Task> start = task -> threads.add(Thread.ofPlatform().daemon().start(() -> {
            try {
                task.run();
            } catch (CommandFailure e) {
                failures.add(e);
            } catch (InterruptedException e) {
                // the command has ended
            }
        }));
        start.accept(() -> readOrders(start));
        try {
            throw failures.take();
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    private void readOrders(Consumer<Task> start) throws CommandFailure, InterruptedException {
        List<Watcher> watchers = new ArrayList<>();
        InputStream in = run.host().in();
        for (String line = GoText.readLine(in); line != null; line = GoText.readLine(in)) {
            List<String> words = GoText.words(line);
            switch (words.isEmpty() ? "" : words.getFirst()) {
                case "watch" -> {
                    try {
                        watchers.add(begin(words.subList(1, words.size()), start));
                    } catch (BadFlag e) {
                        out.warn("Invalid command " + line + " (" + V3Program.describe(e) + ")");
                    } catch (CommandFailure e) {
                        out.warn("Invalid command " + line + " (" + e.lines().replaceFirst("Error: ", "") + ")");
                    }
                }
                case "progress" -> {
                    for (Watcher watcher : watchers) {
                        watcher.requestProgress();
                    }
                }
                default -> out.warn("Invalid command: " + line + " (watch and progress supported)");
            }
        }
        throw Invocation.failure(Invocation.INVALID_INPUT, "error reading watch request line: EOF");
    }

    // Waits until the watch exists, so that a following `progress` reaches it.
    private Watcher begin(List<String> typed, Consumer<Task> start)
            throws BadFlag, CommandFailure, InterruptedException {
        Order order = order(V3Program.parse(StandardCommands.WATCH_FLAGS, typed), typed);
        Watcher watcher = new Watcher(run, order.request());
        var created = new CountDownLatch(1);
        start.accept(() -> {
            try (watcher) {
                follow(watcher, order.program(), created::countDown);
            } finally {
                created.countDown();
            }
        });
        created.await();
        return watcher;
    }
}
