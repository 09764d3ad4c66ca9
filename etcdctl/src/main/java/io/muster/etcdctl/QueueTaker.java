package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.RetryingClient.Result;
import io.muster.keyspace.Command;
import io.muster.keyspace.Condition;
import io.muster.keyspace.ErrorCode;
import io.muster.keyspace.Key;
import io.muster.keyspace.Node;
import io.muster.keyspace.WatchRequest;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/// Takes values out of a queue. Others may do so at the same time.
record QueueTaker(RetryingClient client, QueueVerbs.Pop pop, Holding holding, Terminal terminal) {
    // hidden, so that it is no item
    private static final String CLAIMS = "_taken";
    private static final String VALUE = "ETCD_QUEUE_VALUE";
    private static final String KEY = "ETCD_QUEUE_KEY";
    // Longer than another worker retries the removal and the receipt.
    private static final Duration RECEIPT_TTL = Duration.ofMinutes(3);

    /// Takes the first value, which stays in the queue until it is printed, or until the program succeeds with it.
    ExitCode take() throws CommandFailure, InterruptedException {
        Key queue = pop.queue();
        ChangeWait changes = new ChangeWait(client.cluster(), terminal);
        while (true) {
            Children items = Children.of(queue, client);
            refuseForeign(items.nodes());
            Set<String> taken = Children.of(queue.child(CLAIMS), client).nodes().stream()
                    .map(claim -> claim.key().name())
                    .collect(Collectors.toSet());
            List<Node> free = items.nodes().stream()
                    .filter(item -> !taken.contains(item.key().name()))
                    .sorted(Comparator.comparing(Node::modifiedIndex, Long::compareUnsigned))
                    .toList();
            for (Node item : free) {
                Optional<ExitCode> code = take(item.key());
                if (code.isPresent()) {
                    return code.get();
                }
            }
            pop.limit().check(queue + " has no unclaimed value");
            changes.await(
                    new WatchRequest(queue, true, false, items.index() + 1),
                    pop.limit().atMost(pop.ttl()));
        }
    }

    /// Empty when somebody else has the value.
    private Optional<ExitCode> take(Key key) throws CommandFailure, InterruptedException {
        Key claim = pop.queue().child(CLAIMS).child(key.name());
        String owner = UUID.randomUUID().toString();
        Optional<Result> created = acquire(client, claim, owner, pop.ttl());
        if (created.isEmpty()) {
            return Optional.empty();
        }
        try (Presence taken = Presence.ofShared(client, created.get(), pop.ttl())) {
            Result found = client.read(key);
            // A directory is a pusher's marker in the place of an item that was removed.
            if (found.isRefusal(ErrorCode.KEY_NOT_FOUND)
                    || found.event().node().dir()
                    || !taken.loss().isEmpty()) {
                return Optional.empty();
            }
            Node item = found.event().node();
            ExitCode code = pop.program().isEmpty() ? print(item) : run(item, taken);
            if (code.equals(ExitCode.OK)) {
                remove(item, owner);
            }
            return Optional.of(code);
        }
    }

    private ExitCode print(Node item) {
        return terminal.printLine(Output.value(item)) ? ExitCode.OK : ExitCode.BAD_ARGUMENTS;
    }

    private ExitCode run(Node item, Presence taken) throws CommandFailure, InterruptedException {
        String value = Output.value(item);
        String unfit = pop.stdin() ? "" : UserProgram.whyUnfit(VALUE, value);
        if (!unfit.isEmpty()) {
            // Without the variable, the program could succeed, and the value would be lost.
            terminal.printError(item.key() + ": " + unfit + "; use queue pop --stdin");
            postpone(item);
            return ExitCode.BAD_ARGUMENTS;
        }
        Process program = pop.stdin()
                ? UserProgram.start(pop.program(), Map.of(KEY, item.key().path()), value)
                : UserProgram.start(pop.program(), Map.of(KEY, item.key().path(), VALUE, value));
        ExitCode code = holding.supervise("the value", taken, program);
        if (code.equals(ExitCode.OK) && holding.wasStopped()) {
            terminal.printError(item.key() + " stays in the queue, because the command was stopped by a signal");
            return ExitCode.BAD_ARGUMENTS;
        }
        if (!code.equals(ExitCode.OK) && !holding.wasSignalled()) {
            postpone(item);
        }
        return code;
    }

    /// Moves a value to the end of the queue, so that it does not block the others.
    private void postpone(Node item) throws InterruptedException {
        if (pop.keepOrder()) {
            return;
        }
        Duration ttl = item.expiration() == null ? null : Duration.ofSeconds(Math.max(1, item.ttlSeconds()));
        var unchanged = new Condition("", item.modifiedIndex());
        try {
            client.within(pop.ttl())
                    .send(new Command.CompareAndSwap(item.key(), Output.value(item), ttl, unchanged, false));
        } catch (CommandFailure e) {
            terminal.printError("cannot move " + item.key() + " to the end of the queue: " + e.lines());
        }
    }

    /// Only one worker succeeds here. After a lost response, a worker cannot tell who removed the item, so the
    /// first to create a receipt counts.
    private void remove(Node item, String owner) throws CommandFailure, InterruptedException {
        RetryingClient patient = client.patient();
        Result removal =
                patient.send(new Command.CompareAndDelete(item.key(), new Condition("", item.modifiedIndex())));
        if (removal.isRefusal(ErrorCode.COMPARE_FAILED)) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR, item.key() + " changed while it was processed, so it stays in the queue");
        }
        boolean missing = removal.isRefusal(ErrorCode.KEY_NOT_FOUND);
        if (!missing) {
            removal.event();
        }
        // Hidden, so that it is no claim. The index distinguishes items that had the same key.
        Key receipt = pop.queue().child(CLAIMS).child("_" + Long.toUnsignedString(item.createdIndex()));
        if ((missing && !removal.repeated())
                || acquire(patient, receipt, owner, RECEIPT_TTL).isEmpty()) {
            throw CommandFailure.error(
                    ExitCode.SERVER_ERROR,
                    "another worker may have taken " + item.key() + ", too, because the claim expired: see --ttl");
        }
    }

    /// Creates a key, also if a response is lost. Empty when another worker has it.
    private static Optional<Result> acquire(RetryingClient client, Key key, String owner, Duration ttl)
            throws CommandFailure, InterruptedException {
        Result created = client.send(new Command.Create(key, false, owner, ttl));
        if (created.repeated() && created.isRefusal(ErrorCode.KEY_EXISTS)) {
            created = client.send(new Command.CompareAndSwap(key, owner, ttl, new Condition(owner, 0), false));
        }
        if (created.isRefusal(ErrorCode.KEY_EXISTS)
                || created.isRefusal(ErrorCode.COMPARE_FAILED)
                || created.isRefusal(ErrorCode.KEY_NOT_FOUND)) {
            return Optional.empty();
        }
        created.event();
        return Optional.of(created);
    }

    private static void refuseForeign(List<Node> items) throws CommandFailure {
        for (Node item : items) {
            if (!item.key().name().matches("[0-9]+")) {
                throw CommandFailure.error(
                        ExitCode.BAD_ARGUMENTS,
                        item.key() + " was not pushed into the queue: remove it, or use another queue");
            }
        }
    }
}
