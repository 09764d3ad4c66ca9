package io.muster.etcdctl.undelete;

import io.muster.backup.restore.Rebuild;
import io.muster.client.ExitCode;
import io.muster.common.bytes.JsonWriter;
import io.muster.common.bytes.Utf8;
import io.muster.common.net.Deadline;
import io.muster.etcdctl.undelete.KeyOutcome.Kind;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Prints each key as soon as its outcome is known, and then the totals. For one thread.
public final class UndeleteReport {
    private static final int MAX_FAILURES_IN_A_ROW = 100;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

    private final Host host;
    private final boolean json;
    private final boolean dryRun;
    private final Rebuild.Reached state;
    private final Map<Kind, Long> keys = new EnumMap<>(Kind.class);
    private final List<String> errors = new ArrayList<>();
    private long directories;
    private long lines;
    private int failuresInARow;
    private Deadline nextProgress = Deadline.in(PROGRESS_INTERVAL);

    /// Begins the output, which [#finish] must end.
    public UndeleteReport(Host host, boolean json, boolean dryRun, Rebuild.Reached state) {
        this.host = host;
        this.json = json;
        this.dryRun = dryRun;
        this.state = state;
        if (json) {
            print(new JsonWriter()
                    .open()
                    .member("timeline", state.timeline().toString())
                    .moment("time", state.time())
                    .member("revision", state.revision())
                    .unsigned("index", state.v2Index())
                    .member("dryRun")
                    .raw(String.valueOf(dryRun))
                    .member("keys")
                    .raw("["));
        }
    }

    boolean isDryRun() {
        return dryRun;
    }

    /// @param api 2 or 3
    void add(int api, String key, boolean directory, KeyOutcome outcome) {
        Kind kind = outcome.kind();
        if (!directory || kind == Kind.FAILED) {
            keys.merge(kind, 1L, Long::sum);
        } else if (kind == Kind.RESTORED) {
            directories++;
        }
        failuresInARow = kind == Kind.FAILED ? failuresInARow + 1 : 0;
        if (kind != Kind.UNCHANGED) {
            printKey(api, directory ? key + "/" : key, outcome);
        }
        if (nextProgress.hasPassed()) {
            host.out().flush();
            host.printError("so far: " + totals());
            nextProgress = Deadline.in(PROGRESS_INTERVAL);
        }
    }

    /// Ends a run that was interrupted, or in which nothing succeeds.
    void requireProgress() throws KeyspaceFailure, InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (failuresInARow >= MAX_FAILURES_IN_A_ROW) {
            throw new KeyspaceFailure(failuresInARow + " keys in a row have failed");
        }
    }

    /// Notes why keys were not even tried.
    public void error(String text) {
        errors.add(text);
        failuresInARow = 0;
    }

    public ExitCode finish() {
        if (json) {
            host.out().print("],");
            var end = new JsonWriter();
            for (Kind kind : Kind.values()) {
                end.member(word(kind), count(kind));
            }
            print(end.member("directories", directories)
                    .member("errors", errors, JsonWriter::string)
                    .close()
                    .raw("\n"));
        } else {
            host.out().print((dryRun ? "Dry run, from " : "From ") + state + ": " + totals() + "\n");
        }
        host.out().flush();
        errors.forEach(error -> host.printError("Error: " + error));
        if (errors.isEmpty() && count(Kind.FAILED) == 0) {
            return ExitCode.OK;
        }
        host.printError(
                dryRun
                        ? "Error: the preview is incomplete"
                        : "Error: some keys were not put back; the same command can be run again for them");
        return ExitCode.BAD_ARGUMENTS;
    }

    /// Adds a key to an object. JSON text cannot have all bytes.
    static JsonWriter key(JsonWriter json, String name, String key) {
        json.member(name, key);
        return Utf8.withoutLoneSurrogates(key).equals(key)
                ? json
                : json.member(name + "Base64", Base64.getEncoder().encodeToString(Utf8.encode(key)));
    }

    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private void printKey(int api, String key, KeyOutcome outcome) {
        if (json) {
            JsonWriter line = new JsonWriter().raw(lines++ == 0 ? "" : ",").open();
            key(line.member("api", api), "key", key).member("result", word(outcome.kind()));
            print((outcome.reason().isEmpty() ? line : line.member("reason", outcome.reason())).close());
            return;
        }
        String verb = dryRun && outcome.kind() == Kind.RESTORED ? "would restore" : word(outcome.kind());
        host.out()
                .print(verb + " v" + api + " " + GoText.quote(key)
                        + (outcome.reason().isEmpty() ? "" : ": " + outcome.reason()) + "\n");
    }

    private String totals() {
        return count(Kind.RESTORED) + (count(Kind.RESTORED) == 1 ? " key" : " keys")
                + (directories == 0 ? "" : " and " + directories + (directories == 1 ? " directory" : " directories"))
                + (dryRun ? " would be restored, " : " restored, ")
                + count(Kind.SKIPPED) + " skipped, " + count(Kind.FAILED) + " failed, "
                + count(Kind.UNCHANGED) + " unchanged";
    }

    private long count(Kind kind) {
        return keys.getOrDefault(kind, 0L);
    }

    private void print(JsonWriter part) {
        host.out().writeBytes(part.toByteArray());
    }
}
