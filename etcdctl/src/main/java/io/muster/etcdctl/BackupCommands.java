package io.muster.etcdctl;

import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.ObjectCheck;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.ObjectStore;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.flags.Arguments;
import io.muster.common.os.Reason;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.member.backup.BackupKey;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

/// `backup list`, `verify` and `restore`. They need no running member.
record BackupCommands(BackupUrl url, Invocation run, Terminal terminal) {
    private static final ExitCode ONLY_PAST_IS_DAMAGED = new ExitCode(3);

    private interface Work {
        void on(Catalog catalog, FileProgress progress) throws IOException, CommandFailure, InterruptedException;
    }

    ExitCode list() throws CommandFailure, InterruptedException {
        return perform((catalog, _) ->
                new BackupListing(catalog, terminal).print(run.line().text(V3Options.WRITE_OUT)));
    }

    ExitCode verify() throws CommandFailure, InterruptedException {
        String variable = run.host().variable("TMPDIR");
        Path room = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
        Duration maxAge = run.line().duration(BackupVerbs.MAX_AGE);
        if (maxAge.isNegative()) {
            throw Invocation.usage(
                    "--max-age cannot be " + run.line().text(BackupVerbs.MAX_AGE) + "; use a duration such as 5m");
        }
        // The objects are listed first, so the duration of this command must not count.
        Instant began = Instant.now();
        return perform((catalog, progress) -> {
            RestorePoint newest = new RestorePoint.Newest();
            Inventory inventory = catalog.select(newest);
            List<String> problems = new ObjectCheck(inventory, progress::at).problems(room);
            problems.forEach(problem -> terminal.printError("Error: " + problem));
            Rebuild.Reached reached =
                    new Rebuild(inventory, newest, true, progress::at, this::warn).into(room, (_, _, _) -> {});
            if (maxAge.isPositive()
                    && (reached.time().isBefore(began.minus(maxAge))
                            || reached.time().isAfter(Instant.now().plus(maxAge)))) {
                throw new IOException("the newest state is from " + reached.time() + ", which is not within --max-age "
                        + run.line().text(BackupVerbs.MAX_AGE) + " of now; run etcdctl doctor, and compare the clocks");
            }
            if (!problems.isEmpty()) {
                throw new CommandFailure(ONLY_PAST_IS_DAMAGED, "The newest state is not affected: rebuilt " + reached);
            }
            terminal.printLine("Verified "
                    + (inventory.snapshots().size() + inventory.changes().size()) + " objects, and rebuilt " + reached);
            if (catalog.timelines().size() > 1) {
                warn("earlier timelines were not read; verify them with --timeline");
            }
        });
    }

    ExitCode restore() throws CommandFailure, InterruptedException {
        RestorePoint point = point(run.line());
        SnapshotVerbs.Destination to = SnapshotVerbs.destination(run, terminal);
        DataDirCommands directories = new DataDirCommands(terminal, to.options().replace());
        return perform((catalog, progress) -> {
            var rebuild =
                    new Rebuild(catalog.select(point), point, !to.options().skipHashCheck(), progress::at, this::warn);
            catalog.alternativesTo(rebuild.inventory()).ifPresent(this::warn);
            directories.prepare(to.paths());
            Rebuild.Reached reached = rebuild.into(to.paths().data(), (origin, image, v3) -> {
                directories.begin(
                        to.cluster().withOrigin(origin),
                        to.paths(),
                        image,
                        v3,
                        to.options().bump());
                directories.warnOfRevocations(to.cluster(), image);
            });
            SnapshotCommands.printMembers(to.cluster(), terminal);
            terminal.printLine("Restored " + reached);
        });
    }

    static RestorePoint point(Arguments line) throws CommandFailure {
        if (line.isGiven(BackupVerbs.REVISION)) {
            long revision = line.number(BackupVerbs.REVISION);
            if (line.isGiven(BackupVerbs.TIME)) {
                throw Invocation.usage("--revision and --time exclude each other; omit one of them");
            }
            if (revision < 1) {
                throw Invocation.usage("--revision cannot be " + revision + "; omit it for the newest state");
            }
            return new RestorePoint.AtRevision(revision);
        }
        if (!line.isGiven(BackupVerbs.TIME)) {
            return new RestorePoint.Newest();
        }
        String text = line.text(BackupVerbs.TIME);
        try {
            // Also the forms of date -Ins, date --rfc-3339 and journalctl.
            String iso = text.replaceFirst(" ", "T")
                    .replace(',', '.')
                    .replaceFirst(" ?UTC$", "Z")
                    .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
            return new RestorePoint.AtTime(OffsetDateTime.parse(iso).toInstant());
        } catch (DateTimeException e) {
            throw Invocation.usage("--time cannot be " + GoText.quote(text)
                    + "; give a date, a time and a zone, such as 2030-01-31T14:05:00Z");
        }
    }

    private ExitCode perform(Work work) throws CommandFailure, InterruptedException {
        String keyFile = run.line().text(BackupVerbs.KEY_FILE);
        try (ObjectStore store = ObjectStore.openForRestore(url, this::warn)) {
            Optional<BackupKey> key =
                    keyFile.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(Path.of(keyFile)));
            work.on(
                    Catalog.read(store, key, run.line().text(BackupVerbs.TIMELINE)),
                    new FileProgress(url.toString(), terminal));
            return ExitCode.OK;
        } catch (IOException
                | UncheckedIOException
                | UnusableDataDir
                | MalformedBytesException
                | IllegalArgumentException
                | IllegalStateException e) {
            throw SnapshotCommands.fault(url + ": " + Reason.of(e));
        }
    }

    private void warn(String text) {
        terminal.printError("Warning: " + text);
    }
}
