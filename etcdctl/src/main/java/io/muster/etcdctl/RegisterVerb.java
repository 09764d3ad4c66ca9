package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.TlsOptions;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.net.Deadline;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `register`: keeps the address of a service in the keyspace for as long as the service works.
///
/// @param check a URL or a command for the shell; empty for none
/// @param limit for the first successful check
record RegisterVerb(Key key, String address, String check, Duration ttl, WaitLimit limit) implements Subcommand {
    private static final Duration CHECK_TIMEOUT_MIN = Duration.ofSeconds(1);
    private static final Flag CHECK =
            Flag.text("check", "health check URL or command; registered only while it succeeds");

    static final Verb REGISTER = new Verb.Leaf(
            "register",
            "register a service address until interrupted",
            "<service> <address>",
            List.of(CHECK, HoldVerbs.TTL, HoldVerbs.NONBLOCK, HoldVerbs.WAIT, HoldVerbs.CONFLICT),
            RegisterVerb::read);

    private static Subcommand read(Arguments line, Terminal terminal) throws CommandFailure {
        List<String> words = line.words();
        if (words.size() != 2) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "name the service, and one address such as 10.0.0.1:80");
        }
        // A slash, as in a URL, would make the address a directory.
        String name = words.get(1).replace("/", "%2F");
        return new RegisterVerb(
                HoldVerbs.named(HoldVerbs.named("/services", words.get(0)).path(), name),
                words.get(1),
                ServiceCheck.refuseMalformed(line.text(CHECK)),
                HoldVerbs.ttl(line),
                WaitLimit.read(line));
    }

    @Override
    public ExitCode perform(Session session) throws CommandFailure {
        return session.recipes().register(this);
    }

    @Override
    public Deadline retryEnd(Duration totalTimeout) {
        return limit.retryEnd(totalTimeout).earlier(Deadline.in(totalTimeout));
    }

    /// Returns when interrupted.
    ExitCode run(RetryingClient client, TlsOptions tls, Terminal terminal) throws CommandFailure {
        @Nullable Presence listed = null;
        String last = "";
        boolean wasListed = false;
        try {
            while (true) {
                String fault = new ServiceCheck(check, checkTimeout(wasListed), tls).fault();
                if (!fault.isEmpty() && listed != null) {
                    listed.close();
                    listed = null;
                } else if (fault.isEmpty()
                        && (listed == null || listed.removed().isDone())) {
                    try {
                        RetryingClient writer = wasListed ? client.within(ttl.dividedBy(3)) : client;
                        listed =
                                Presence.of(client, writer.send(new Command.Set(key, false, address, ttl, false)), ttl);
                        wasListed = true;
                        if (!terminal.printLine(key.path())) {
                            return ExitCode.BAD_ARGUMENTS;
                        }
                    } catch (CommandFailure e) {
                        // a service outlives the members' failures
                        if (!wasListed) {
                            throw e;
                        }
                        fault = e.lines();
                    }
                }
                if (!wasListed) {
                    limit.check(fault);
                }
                if (!fault.isEmpty() && !fault.equals(last)) {
                    terminal.printError(key + " is not listed: " + fault);
                }
                last = fault;
                Thread.sleep(wasListed ? ttl.dividedBy(3) : limit.atMost(ttl.dividedBy(3)));
            }
        } catch (InterruptedException e) {
            return ExitCode.OK;
        } finally {
            if (listed != null) {
                listed.close();
            }
        }
    }

    // A check that hangs must not outlast -w, but the last one still needs time to respond.
    private Duration checkTimeout(boolean wasListed) {
        Duration usual = ttl.dividedBy(3);
        if (wasListed || limit.immediate()) {
            return usual;
        }
        Duration left = limit.atMost(usual);
        return left.compareTo(CHECK_TIMEOUT_MIN) < 0 ? CHECK_TIMEOUT_MIN : left;
    }
}
