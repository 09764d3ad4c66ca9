package io.muster.fleetctl;

import io.muster.fleet.api.Printout;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/// The way to status and journal of a unit by the daemons, which ask each other. It needs no SSH.
record DaemonRoute(Session session, String unit) {
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int TIMEOUTS_MAX = 10;
    private static final int LINES_AT_ONCE = 1000;

    /// Shows what `systemctl status` prints.
    ///
    /// @return its exit status; empty when there is no such way to the machine
    OptionalInt status() throws IOException, CommandFailure {
        Optional<Printout> printout = ask("status");
        printout.ifPresent(this::show);
        return exitStatus(printout);
    }

    /// Shows what `journalctl` prints, likewise.
    OptionalInt journal(int lines, String output, boolean follow)
            throws IOException, CommandFailure, InterruptedException {
        String format = "&output=" + Server.escaped(output);
        Optional<Printout> printout = ask("journal?lines=" + lines + format);
        printout.ifPresent(this::show);
        if (printout.isPresent() && follow) {
            follow(
                    "journal?lines=" + LINES_AT_ONCE + format + "&after=",
                    printout.get().cursor());
        }
        return exitStatus(printout);
    }

    private static OptionalInt exitStatus(Optional<Printout> printout) {
        return printout.isPresent() ? OptionalInt.of(printout.get().exitStatus()) : OptionalInt.empty();
    }

    private Optional<Printout> ask(String what) throws IOException, CommandFailure {
        try {
            return session.fleet().printout(unit, what);
        } catch (ApiRefusal e) {
            if (!e.isByServer()) {
                throw e;
            }
            session.err().println(e.reason() + ": trying ssh");
            return Optional.empty();
        }
    }

    private void show(Printout printout) {
        session.out().print(printout.output());
        session.out().flush();
        if (printout.cut()) {
            session.err()
                    .println("The beginning is left out, as there is too much. With --ssh-port=22, ssh fetches all.");
        }
    }

    /// Shows new entries until nobody reads them, or the daemon is away for long. Each question names the last entry
    /// that was shown, so that none is lost or shown twice, whatever happens to an answer.
    private void follow(String question, String cursor) throws CommandFailure, InterruptedException {
        String last = cursor;
        Duration patience = session.fleet().timeout().multipliedBy(TIMEOUTS_MAX);
        long heard = System.nanoTime();
        while (!session.out().checkError()) {
            String fault;
            try {
                Optional<Printout> news = session.fleet().printout(unit, question + Server.escaped(last));
                if (news.isPresent() && news.get().exitStatus() == 0) {
                    show(news.get());
                    last = news.get().cursor().isEmpty() ? last : news.get().cursor();
                    heard = System.nanoTime();
                    continue;
                }
                fault = news.map(Printout::output).orElse("the unit does not exist");
            } catch (IOException e) {
                fault = String.valueOf(e.getMessage());
            }
            if (System.nanoTime() - heard > patience.toNanos()) {
                throw new CommandFailure("No news of " + unit + " for " + patience.toSeconds() + " s: "
                        + fault.lines().findFirst().orElse(""));
            }
            Thread.sleep(RETRY);
        }
    }
}
