package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.net.Deadline;
import io.muster.keyspace.Key;
import io.muster.keyspace.LockKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// `lock` and `elect`: one of several has something, for as long as it lives.
///
/// @param what the user's name for it
/// @param directory of those who want it
/// @param value what the others see of this one
/// @param isValueUnique whether no other process has this value
/// @param program to run meanwhile; empty to wait for an interrupt
/// @param ignoreChildren whether to release when the program exits, whatever it has started
record HoldVerbs(
        String what,
        Key directory,
        String value,
        boolean isValueUnique,
        Duration ttl,
        WaitLimit limit,
        List<String> program,
        boolean ignoreChildren)
        implements Subcommand {
    private static final int TTL_SECONDS_MIN = 3;
    private static final int TTL_SECONDS_MAX = 86_400;
    static final Flag TTL = Flag.number("ttl", "TTL in seconds of the lock, leadership, claim or registration")
            .withDefault("10");
    static final Flag NONBLOCK =
            new Flag(List.of("nonblock", "nb", "n"), Flag.Kind.SWITCH, "", "fail instead of waiting");
    static final Flag WAIT =
            new Flag(List.of("wait", "w"), Flag.Kind.SECONDS, "", "fail after waiting this many seconds");
    static final Flag CONFLICT = Flag.number("conflict-exit-code", "exit code when -n or -w gives up")
            .withLetter("E")
            .withDefault("1");
    static final Flag IGNORE_CHILDREN =
            Flag.toggle("ignore-children", "release when the program exits, even if processes it started still run");
    private static final List<Flag> FLAGS = List.of(TTL, NONBLOCK, WAIT, CONFLICT, IGNORE_CHILDREN);

    static final Verb LOCK = new Verb.Leaf(
            "lock",
            "acquire a lock and hold it while a program runs; sets ETCD_LOCK_INDEX",
            "<name> [program] [arguments...]",
            FLAGS,
            HoldVerbs::lock);
    static final Verb ELECT = new Verb.Leaf(
            "elect",
            "campaign, then lead while a program runs; without a value, print the leader's value",
            "<election> [value] [program] [arguments...]",
            FLAGS,
            HoldVerbs::elect);

    @Override
    public ExitCode perform(Session session) throws CommandFailure {
        return session.recipes().hold(this);
    }

    @Override
    public Deadline retryEnd(Duration totalTimeout) {
        return limit.retryEnd(totalTimeout).earlier(Deadline.in(totalTimeout));
    }

    /// `elect` without a value: who leads?
    record Leader(String election, Key directory) implements Subcommand {
        @Override
        public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
            return session.recipes().show(this);
        }
    }

    private static Subcommand lock(Arguments line, Terminal terminal) throws CommandFailure {
        List<String> words = words(line, 1, "give the lock a name");
        return new HoldVerbs(
                "the lock " + words.getFirst(),
                named(LockKeys.LOCKS.path(), words.getFirst()),
                who(),
                true,
                ttl(line),
                WaitLimit.read(line),
                program(words, 1),
                line.isSet(IGNORE_CHILDREN));
    }

    /// The counterpart of a v3 lock or campaign; null if v2 has none of that name.
    ///
    /// @param proposal null for a lock
    static @Nullable HoldVerbs ofV3(String name, @Nullable String proposal, long ttlSeconds) {
        try {
            return new HoldVerbs(
                    (proposal == null ? "the lock " : "the election ") + name,
                    named((proposal == null ? LockKeys.LOCKS : LockKeys.ELECTIONS).path(), name),
                    proposal == null ? who() : proposal,
                    proposal == null,
                    Duration.ofSeconds(Math.clamp(ttlSeconds, TTL_SECONDS_MIN, TTL_SECONDS_MAX)),
                    new WaitLimit(Deadline.NONE, false, ExitCode.BAD_ARGUMENTS),
                    List.of(),
                    false);
        } catch (CommandFailure e) {
            return null;
        }
    }

    private static String who() {
        return "process " + ProcessHandle.current().pid() + " on " + host() + " since "
                + Instant.now().truncatedTo(ChronoUnit.SECONDS) + " ("
                + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ")";
    }

    private static String host() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "an unknown machine";
        }
    }

    private static Subcommand elect(Arguments line, Terminal terminal) throws CommandFailure {
        List<String> words = words(line, 1, "name the election, and a value that tells others who leads");
        Key directory = named(LockKeys.ELECTIONS.path(), words.getFirst());
        if (words.size() == 1) {
            return new Leader(words.getFirst(), directory);
        }
        return new HoldVerbs(
                "the election " + words.getFirst(),
                directory,
                words.get(1),
                false,
                ttl(line),
                WaitLimit.read(line),
                program(words, 2),
                line.isSet(IGNORE_CHILDREN));
    }

    private static List<String> words(Arguments line, int least, String remedy) throws CommandFailure {
        if (line.words().size() < least) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, remedy);
        }
        return line.words();
    }

    /// The key of a lock, a service or another thing that the user has named.
    static Key named(String directory, String name) throws CommandFailure {
        Key key = Key.of(directory + "/" + name);
        if (!key.path().startsWith(directory + "/")) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "invalid name '" + name + "' (example: backup)");
        }
        return key;
    }

    static List<String> program(List<String> words, int from) {
        int first = words.size() > from && words.get(from).equals("--") ? from + 1 : from;
        return List.copyOf(words.subList(first, words.size()));
    }

    static Duration ttl(Arguments line) throws CommandFailure {
        long seconds = line.number(TTL);
        if (seconds < TTL_SECONDS_MIN || seconds > TTL_SECONDS_MAX) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS,
                    "--ttl " + seconds + " is too " + (seconds < TTL_SECONDS_MIN ? "short" : "long") + ": use "
                            + TTL_SECONDS_MIN + " to " + TTL_SECONDS_MAX + " seconds");
        }
        return Duration.ofSeconds(seconds);
    }
}
