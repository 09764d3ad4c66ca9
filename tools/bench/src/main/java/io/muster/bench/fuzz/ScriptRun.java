package io.muster.bench.fuzz;

import com.fasterxml.jackson.databind.JsonNode;
import io.muster.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One run of a script on both servers, step by step, below its own directory. Used once.
final class ScriptRun implements AutoCloseable {
    /// The time limit for events, and for watches that may never end.
    private static final Duration EVENTS_LIMIT = Duration.ofSeconds(4);

    private static final Duration END_LIMIT = Duration.ofMillis(150);

    private static final Step.Request ROOT = new Step.Request("GET", "/v2/keys/", "recursive=true&sorted=true", "");

    private record Held(Step.Request request, Both<OpenWatch> watches) {}

    private final Both<Server> servers;
    private final Consumer<List<Exchange>> observer;
    private final Placeholders names;
    private final ExpiringNodes fading;
    private final Step.Request clean;
    private final List<Step> steps = new ArrayList<>();
    private final List<Exchange> exchanges = new ArrayList<>();
    private final List<Step.Request> sent = new ArrayList<>();
    private final List<Held> held = new ArrayList<>();

    private ScriptRun(Both<Server> servers, String prefix, long index, Consumer<List<Exchange>> observer) {
        this.servers = servers;
        this.observer = observer;
        this.names = new Placeholders(prefix, index);
        this.fading = new ExpiringNodes(servers);
        this.clean = new Step.Request("DELETE", "/v2/keys" + prefix, "recursive=true", "");
    }

    /// Runs the steps until two answers differ, then removes their keys.
    ///
    /// @param index the index of both servers
    /// @param observer receives all exchanges so far, after each new one
    /// @throws IOException when a server is not reachable
    static Optional<Finding> of(
            List<Step> script, Both<Server> servers, String prefix, long index, Consumer<List<Exchange>> observer)
            throws IOException, TooSlow {
        try (ScriptRun replay = new ScriptRun(servers, prefix, index, observer)) {
            for (Step step : script) {
                replay.steps.add(step);
                Optional<Finding> finding = replay.step(step);
                if (finding.isPresent()) {
                    return finding;
                }
            }
            Optional<Finding> finding = replay.request(replay.clean);
            return finding.isPresent() ? finding : replay.cleanRoot();
        }
    }

    private Optional<Finding> step(Step step) throws IOException, TooSlow {
        return switch (step) {
            case Step.Request request -> request(names.resolve(request));
            case Step.Watch watch -> open(names.resolve(watch.request()));
            case Step.Settle _ -> settle();
            case Step.EndWatches _ -> endWatches();
        };
    }

    private Optional<Finding> request(Step.Request request) throws IOException, TooSlow {
        sent.add(request);
        fading.check();
        long begun = System.nanoTime();
        Both<Answer> answers = Both.ask(servers, request);
        fading.check();
        names.learn(answers.ours());
        fading.note(request, answers.ours(), begun);
        Optional<Finding> finding = compare(new Exchange(request, answers));
        return finding.isEmpty() && request.mayExpireAtOnce() ? settle() : finding;
    }

    private Optional<Finding> settle() throws IOException {
        Optional<Exchange> late = fading.await();
        return late.isPresent() ? compare(late.get()) : compare(ask(ROOT));
    }

    private Exchange ask(Step.Request request) throws IOException {
        Both<Answer> answers = Both.ask(servers, request);
        names.learn(answers.ours());
        return new Exchange(request, answers);
    }

    private Optional<Finding> open(Step.Request request) throws IOException {
        sent.add(request);
        held.add(new Held(
                request,
                new Both<>(servers.ours().open(request), servers.reference().open(request))));
        return Optional.empty();
    }

    /// This takes some time, so no node may expire soon.
    private Optional<Finding> endWatches() throws IOException, TooSlow {
        Optional<Finding> unsettled = settle();
        if (unsettled.isPresent()) {
            return unsettled;
        }
        while (!held.isEmpty()) {
            Held first = held.getFirst();
            Optional<Finding> finding = end(first);
            if (finding.isPresent()) {
                return finding;
            }
            close(held.removeFirst());
        }
        return Optional.empty();
    }

    /// Removes nodes that prevent a write to the watched key, then writes to it.
    private Optional<Finding> end(Held watch) throws IOException, TooSlow {
        Optional<Finding> finding = request(clean);
        if (finding.isEmpty()) {
            String target = watch.request().target();
            String method = target.equals(ROOT.target()) ? "POST" : "PUT";
            finding = request(new Step.Request(method, target, "", "value=" + OpenWatch.LAST));
        }
        return finding.isPresent() ? finding : compare(new Exchange(watch.request(), seen(watch.watches())));
    }

    private static Both<Answer> seen(Both<OpenWatch> watches) {
        try {
            watches.ours().awaitEnd(END_LIMIT);
            watches.reference().awaitEnd(END_LIMIT);
            return Eventually.await(
                    "the same events",
                    EVENTS_LIMIT,
                    () -> watches.map(OpenWatch::answer),
                    both -> both.ours().body().lines().count()
                            == both.reference().body().lines().count());
        } catch (IllegalStateException e) {
            return watches.map(OpenWatch::answer);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return watches.map(OpenWatch::answer);
        }
    }

    /// Removes keys outside the script's own directory.
    private Optional<Finding> cleanRoot() throws IOException, TooSlow {
        Exchange root = ask(ROOT);
        Optional<Finding> finding = compare(root);
        for (JsonNode node : root.answers().ours().node().path("nodes")) {
            if (finding.isEmpty()) {
                finding = request(new Step.Request("DELETE", Placeholders.target(node), "recursive=true", ""));
            }
        }
        return finding;
    }

    private Optional<Finding> compare(Exchange exchange) {
        exchanges.add(exchange);
        List<Difference> differences = Comparison.unexplained(Comparison.of(exchange), Explained.all());
        observer.accept(exchanges);
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(steps, sent, differences, exchange.answers()));
    }

    private static void close(Held watch) {
        watch.watches().ours().close();
        watch.watches().reference().close();
    }

    @Override
    public void close() {
        held.forEach(ScriptRun::close);
    }
}
