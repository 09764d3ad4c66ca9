package io.muster.etcdctl;

import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.line.Arguments;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.util.List;

/// `queue push` and `queue pop`: values that are handed out once, oldest first.
final class QueueVerbs {
    static final Verb QUEUE = new Verb.Group(
            "queue",
            "push to and pop from a FIFO queue",
            List.of(
                    new Verb.Leaf("push", "enqueue a value", "<queue> <value>", List.of(), QueueVerbs::push),
                    new Verb.Leaf(
                            "pop",
                            "wait for a value and print it, or pass it to a program as ETCD_QUEUE_VALUE and"
                                    + " remove it if the program succeeds",
                            "<queue> [program] [arguments...]",
                            List.of(HoldVerbs.TTL),
                            QueueVerbs::pop)));

    private QueueVerbs() {}

    private static Subcommand push(Arguments line, Terminal terminal) throws CommandFailure {
        return new Subcommand.Change(
                new Command.CreateInOrder(queue(line), false, VerbTable.value(line, terminal), null));
    }

    private static Subcommand pop(Arguments line, Terminal terminal) throws CommandFailure {
        return new Pop(queue(line), HoldVerbs.ttl(line), HoldVerbs.program(line.words(), 1));
    }

    private static Key queue(Arguments line) throws CommandFailure {
        if (line.words().isEmpty()) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "name the queue");
        }
        return HoldVerbs.named("/queues", line.words().getFirst());
    }

    /// @param program empty to print the value
    record Pop(Key queue, Duration ttl, List<String> program) implements Subcommand {
        @Override
        public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
            return session.pop(this);
        }
    }
}
