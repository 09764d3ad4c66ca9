package io.muster.etcdctl;

import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.SecondLock;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.Event;
import io.muster.keyspace.Node;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Runs `lock`, `elect`, `queue` and `register`.
///
/// @param ownsProcess false when the command runs inside another program
/// @param v3 null if the user has chosen v2
record Recipes(
        Cluster cluster,
        GlobalOptions options,
        Terminal terminal,
        boolean ownsProcess,
        @Nullable V3Line v3) {
    /// Waits for what the user wants, holds it, and gives it back.
    ExitCode hold(HoldVerbs wanted) throws CommandFailure {
        SignalRelay signals = new SignalRelay(ownsProcess);
        Holding holding = holding(signals, wanted.program(), wanted.ignoreChildren());
        try {
            BothLocks both = new BothLocks(cluster, wanted, v3, terminal);
            while (true) {
                try (Presence turn = new Row(client(wanted.limit()), wanted.directory(), terminal).awaitTurn(wanted);
                        SecondLock second = both.second(turn)) {
                    if (both.complete(turn, second)) {
                        return use(turn, second, wanted, holding);
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return signals.exitCode();
        }
    }

    private ExitCode use(Presence turn, @Nullable SecondLock second, HoldVerbs wanted, Holding holding)
            throws CommandFailure, InterruptedException {
        Node held = turn.node();
        if (wanted.program().isEmpty()) {
            return terminal.printLine(held.key().path()) ? Holding.hold(wanted.what(), turn) : ExitCode.BAD_ARGUMENTS;
        }
        Map<String, String> variables = new HashMap<>();
        variables.put("ETCD_LOCK_KEY", held.key().path());
        variables.put("ETCD_LOCK_INDEX", Long.toUnsignedString(held.createdIndex()));
        if (second != null && second.revision().isPresent()) {
            variables.put("ETCD_LOCK_REV", Long.toString(second.revision().getAsLong()));
        }
        return holding.supervise(wanted.what(), turn, UserProgram.start(wanted.program(), variables));
    }

    ExitCode show(HoldVerbs.Leader wanted) throws CommandFailure, InterruptedException {
        Node leader = new Row(client().within(Duration.ZERO), wanted.directory(), terminal)
                .holder()
                .orElseThrow(() -> CommandFailure.error(
                        ExitCode.SERVER_ERROR, "nobody leads " + wanted.election() + ": add a value to stand for it"));
        terminal.printLine(String.valueOf(leader.value()));
        return ExitCode.OK;
    }

    ExitCode register(RegisterVerb wanted) throws CommandFailure {
        var _ = new SignalRelay(ownsProcess);
        return wanted.run(client(wanted.limit()), options.tls().onlyFiles(), terminal);
    }

    ExitCode push(QueueVerbs.Push wanted) throws CommandFailure, InterruptedException {
        Output.requireKnown(options.output());
        Event created = new QueuePusher(client(), wanted.queue()).push(wanted.value());
        new Output(options.output(), terminal).print(created, created.index());
        return ExitCode.OK;
    }

    ExitCode pop(QueueVerbs.Pop wanted) throws CommandFailure {
        SignalRelay signals = new SignalRelay(ownsProcess);
        Holding holding = holding(signals, wanted.program(), wanted.ignoreChildren());
        try {
            return new QueueTaker(client(wanted.limit()), wanted, holding, terminal).take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return signals.exitCode();
        }
    }

    private Holding holding(SignalRelay signals, List<String> program, boolean ignoreChildren) {
        return new Holding(signals, new ProcessTree(ownsProcess && !program.isEmpty()), ignoreChildren, terminal);
    }

    private RetryingClient client() {
        return new RetryingClient(cluster, terminal, options.totalTimeout());
    }

    private RetryingClient client(WaitLimit limit) {
        // Like etcdctl 3, a bare lock waits for a quorum without limit.
        Duration firstContact = v3 != null && v3.isBare() ? V3Options.LONGEST : options.totalTimeout();
        return new RetryingClient(cluster, terminal, firstContact).until(limit.retryEnd(options.totalTimeout()));
    }
}
