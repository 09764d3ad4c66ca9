package io.muster.etcdctl.audit;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Durations;
import io.muster.common.flags.Flag;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Options;
import io.muster.traffic.audit.AuditJson;
import io.muster.traffic.audit.AuditQuery;
import io.muster.traffic.audit.AuditReader;
import io.muster.traffic.audit.AuditSearch;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// `etcdctl audit`: prints the matching lines, and on standard error what the files cannot show.
record AuditCommand(Invocation run) {
    ExitCode perform() throws CommandFailure {
        AuditQuery query = query();
        List<AuditReader> readers = new ArrayList<>();
        try {
            open(readers);
            search(new AuditSearch(readers, query, text -> note("Warning: " + text)));
            return ExitCode.OK;
        } finally {
            for (AuditReader reader : readers) {
                try {
                    reader.close();
                } catch (IOException _) {
                    // It was only read.
                }
            }
        }
    }

    private void search(AuditSearch search) throws CommandFailure {
        PrintStream out = run.host().out();
        boolean json = run.line().text(V3Options.WRITE_OUT).equals("json");
        AuditTable table = new AuditTable(out);
        long found = 0;
        for (AuditSearch.Match match = search.next(); match != null; match = search.next()) {
            found++;
            if (json) {
                out.writeBytes(AuditJson.write(match.line()));
                out.write('\n');
            } else {
                table.add(match);
            }
        }
        table.flush();
        out.flush();

        if (search.periods().isEmpty()) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS, "the input has no audit lines; name the files of --audit-log");
        }
        for (AuditSearch.Period period : search.periods()) {
            note("Searched member " + period.member() + " from " + period.from() + " to " + period.to() + "."
                    + (period.hadEarlier() ? " The files lack its earlier lines." : "")
                    + (period.removedLines() == 0
                            ? ""
                            : " They no longer have " + period.removedLines() + " lines of refused requests."));
        }
        // A name may have a colon too, as in Kubernetes' certificates.
        if (found == 0 && run.line().text(AuditVerb.USER).contains(":")) {
            note("Warning: --user selects the requests of a name here, and audit needs no login; give no password");
        }
        note((found == 0 ? "No request matches. " : "")
                + "Each member logs only the requests that it received, so search the files of all members.");
    }

    private AuditQuery query() throws CommandFailure {
        Arguments line = run.line();
        if (line.isGiven(AuditVerb.KEY) && line.isGiven(AuditVerb.PREFIX)) {
            throw Invocation.usage("give either --key KEY or --prefix PREFIX");
        }
        for (Flag flag : List.of(AuditVerb.KEY, AuditVerb.USER)) {
            if (line.isGiven(flag) && line.text(flag).isEmpty()) {
                throw Invocation.usage("--" + flag.name() + " is empty; give a name, or omit the flag");
            }
        }
        Instant since = time(AuditVerb.SINCE, Instant.MIN);
        Instant until = time(AuditVerb.UNTIL, Instant.MAX);
        if (since.isAfter(until)) {
            throw Invocation.usage("--since (" + since + ") is after --until (" + until + "); swap them");
        }
        AuditQuery.Keys keys = line.isGiven(AuditVerb.KEY)
                ? AuditQuery.Keys.ofKey(line.text(AuditVerb.KEY))
                : line.isGiven(AuditVerb.PREFIX) ? AuditQuery.Keys.ofPrefix(line.text(AuditVerb.PREFIX)) : null;
        return new AuditQuery(keys, line.text(AuditVerb.USER), since, until, line.isSet(AuditVerb.READS));
    }

    private Instant time(Flag flag, Instant otherwise) throws CommandFailure {
        if (!run.line().isGiven(flag)) {
            return otherwise;
        }
        String text = run.line().text(flag);
        try {
            return Durations.parse(text, Durations.GO_MAX)
                    .filter(age -> !age.isNegative())
                    .map(Instant.now()::minus)
                    .orElseGet(() -> OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException _) {
            throw Invocation.usage("--" + flag.name() + " cannot be " + GoText.quote(text)
                    + "; give a time such as 2030-01-31T14:05:00Z, or an age such as 2h");
        }
    }

    private void open(List<AuditReader> readers) throws CommandFailure {
        String own = run.host().variable("ETCD_AUDIT_LOG");
        List<String> names = run.words().isEmpty() ? List.of(own.isEmpty() ? AuditFiles.USUAL : own) : run.words();
        Set<Path> opened = new HashSet<>();
        for (String name : names.stream().distinct().toList()) {
            String current = name;
            try {
                if (name.equals("-")) {
                    readers.add(new AuditReader("standard input", run.host().in()));
                    continue;
                }
                for (Path file : AuditFiles.of(Path.of(name))) {
                    current = file.toString();
                    if (opened.add(file)) {
                        InputStream in = Files.newInputStream(file);
                        readers.add(new AuditReader(current, in));
                    }
                }
            } catch (IOException e) {
                throw Invocation.failure(
                        ExitCode.BAD_ARGUMENTS,
                        "cannot read " + GoText.quote(current) + ": " + Reason.of(e)
                                + "; name the file of a member's --audit-log, and run this as root or as its owner");
            }
        }
    }

    // The text has parts of a file, which must not control the terminal.
    private void note(String text) {
        String quoted = GoText.quote(text);
        run.host().printError(quoted.substring(1, quoted.length() - 1));
    }
}
