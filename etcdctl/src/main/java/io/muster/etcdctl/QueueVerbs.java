package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.net.Deadline;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.util.List;

/// `queue push` and `queue pop`: values that are handed out once, oldest first.
final class QueueVerbs {
    private static final Flag STDIN =
            Flag.toggle("stdin", "pass the value on standard input, for large values or NUL bytes");
    private static final Flag KEEP_ORDER =
            Flag.toggle("keep-order", "leave a failed value at the front instead of moving it to the end");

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
                            List.of(
                                    HoldVerbs.TTL,
                                    HoldVerbs.NONBLOCK,
                                    HoldVerbs.WAIT,
                                    HoldVerbs.CONFLICT,
                                    HoldVerbs.IGNORE_CHILDREN,
                                    STDIN,
                                    KEEP_ORDER),
                            QueueVerbs::pop)));

    private QueueVerbs() {}

    private static Subcommand push(Arguments line, Terminal terminal) throws CommandFailure {
        return new Push(queue(line), VerbTable.value(line, terminal, true));
    }

    private static Subcommand pop(Arguments line, Terminal terminal) throws CommandFailure {
        return new Pop(
                queue(line),
                HoldVerbs.ttl(line),
                WaitLimit.read(line),
                HoldVerbs.program(line.words(), 1),
                line.isSet(HoldVerbs.IGNORE_CHILDREN),
                line.isSet(STDIN),
                line.isSet(KEEP_ORDER));
    }

    private static Key queue(Arguments line) throws CommandFailure {
        if (line.words().isEmpty()) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "name the queue");
        }
        return HoldVerbs.named("/queues", line.words().getFirst());
    }

    record Push(Key queue, String value) implements Subcommand {
        @Override
        public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
            return session.recipes().push(this);
        }

        @Override
        public Deadline retryEnd(Duration totalTimeout) {
            return Deadline.in(totalTimeout);
        }
    }

    /// @param program empty to print the value
    record Pop(
            Key queue,
            Duration ttl,
            WaitLimit limit,
            List<String> program,
            boolean ignoreChildren,
            boolean stdin,
            boolean keepOrder)
            implements Subcommand {
        @Override
        public ExitCode perform(Session session) throws CommandFailure {
            return session.recipes().pop(this);
        }

        @Override
        public Deadline retryEnd(Duration totalTimeout) {
            return limit.retryEnd(totalTimeout).earlier(Deadline.in(totalTimeout));
        }
    }
}
