package io.muster.etcdctl;

import io.muster.etcdctl.cluster.Cluster;
import io.muster.etcdctl.cluster.CommandFailure;
import io.muster.etcdctl.cluster.ExitCode;
import io.muster.etcdctl.cluster.TlsOptions;
import io.muster.etcdctl.line.Arguments;
import io.muster.etcdctl.line.Flag;
import io.muster.keyspace.Command;
import io.muster.keyspace.Key;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `register`: keeps the address of a service in the keyspace for as long as the service works.
///
/// @param check a URL or a command for the shell; empty for none
record RegisterVerb(Key key, String address, String check, Duration ttl) implements Subcommand {
    private static final Flag CHECK =
            Flag.text("check", "health check URL or command; registered only while it succeeds");

    static final Verb REGISTER = new Verb.Leaf(
            "register",
            "register a service address until interrupted",
            "<service> <address>",
            List.of(CHECK, HoldVerbs.TTL),
            RegisterVerb::read);

    private static Subcommand read(Arguments line, Terminal terminal) throws CommandFailure {
        List<String> words = line.words();
        if (words.size() != 2) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "name the service, and one address such as 10.0.0.1:80");
        }
        return new RegisterVerb(
                HoldVerbs.named(HoldVerbs.named("/services", words.get(0)).path(), words.get(1)),
                words.get(1),
                ServiceCheck.refuseMalformed(line.text(CHECK)),
                HoldVerbs.ttl(line));
    }

    @Override
    public ExitCode perform(Session session) throws CommandFailure, InterruptedException {
        return session.register(this);
    }

    /// Returns when interrupted.
    ExitCode run(Cluster cluster, TlsOptions tls, Terminal terminal) throws CommandFailure {
        ServiceCheck service = new ServiceCheck(check, ttl.dividedBy(3), tls);
        @Nullable Presence listed = null;
        String last = "";
        boolean wasListed = false;
        try {
            while (true) {
                String fault = service.fault();
                if (!fault.isEmpty() && listed != null) {
                    listed.close();
                    listed = null;
                } else if (fault.isEmpty()
                        && (listed == null || listed.removed().isDone())) {
                    try {
                        listed = Presence.begin(cluster, new Command.Set(key, false, address, ttl, false), ttl);
                        wasListed = true;
                        terminal.printLine(key.path());
                    } catch (CommandFailure e) {
                        // a service outlives the members' failures
                        if (!wasListed) {
                            throw e;
                        }
                        fault = e.lines();
                    }
                }
                if (!fault.isEmpty() && !fault.equals(last)) {
                    terminal.printError(key + " is not listed: " + fault);
                }
                last = fault;
                Thread.sleep(ttl.dividedBy(3));
            }
        } catch (InterruptedException e) {
            return ExitCode.OK;
        } finally {
            if (listed != null) {
                listed.close();
            }
        }
    }
}
