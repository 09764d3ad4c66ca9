package io.muster.etcdctl;

import io.muster.backup.deletion.BackupWait;
import io.muster.backup.deletion.DeletionScan;
import io.muster.backup.deletion.KeyPrefix;
import io.muster.backup.format.Head;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.Rebuild;
import io.muster.backup.restore.RestorePoint;
import io.muster.backup.store.ObjectStore;
import io.muster.client.Cluster;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.etcd.BackupUrl;
import io.muster.common.flags.Arguments;
import io.muster.common.os.Reason;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.undelete.DeletionListing;
import io.muster.etcdctl.undelete.UndeleteReport;
import io.muster.etcdctl.undelete.Undeletion;
import io.muster.etcdctl.v3.GoText;
import io.muster.etcdctl.v3.Invocation;
import io.muster.etcdctl.v3.V3Options;
import io.muster.keyspace.wire.MalformedBytesException;
import io.muster.member.backup.BackupKey;
import io.muster.storage.UnusableDataDir;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/// `backup undelete`: reads its arguments, and rebuilds the past state in a temporary directory.
///
/// @param keyFile empty for none
/// @param point the newest state to list deletions instead
record UndeleteCommand(
        BackupUrl url, String keyFile, KeyPrefix prefix, RestorePoint point, Invocation run, Terminal terminal) {
    // A backup that is further behind than this is not waited for.
    private static final Duration USUAL_LAG = Duration.ofSeconds(15);
    private static final long MAX_SEARCHED_BYTES = 512 << 20;

    static UndeleteCommand of(Invocation run, Terminal terminal) throws CommandFailure {
        Arguments line = run.line();
        String members = run.host().variable("ETCD_BACKUP_URL");
        String url = line.isGiven(BackupVerbs.URL) ? line.text(BackupVerbs.URL) : members;
        if (!run.words().isEmpty() || url.isEmpty()) {
            throw Invocation.usage(
                    "this command takes no arguments, and needs --backup-url with s3://BUCKET/PREFIX or a directory");
        }
        RestorePoint point = BackupCommands.point(line);
        if (!(point instanceof RestorePoint.Newest)) {
            if (!line.isGiven(UndeleteVerb.PREFIX)) {
                throw Invocation.usage("--time and --revision need --prefix; give --prefix '' for all keys");
            }
            if (line.isGiven(UndeleteVerb.SINCE)) {
                throw Invocation.usage("--since is for the list of deletions; omit it, or --time and --revision");
            }
        } else if (!line.duration(UndeleteVerb.SINCE).isPositive()) {
            throw Invocation.usage("--since cannot be " + line.text(UndeleteVerb.SINCE) + "; give a time such as 72h");
        }
        String keyFile = line.isGiven(BackupVerbs.KEY_FILE) || !url.equals(members)
                ? line.text(BackupVerbs.KEY_FILE)
                : run.host().variable("ETCD_BACKUP_KEY_FILE");
        DataDirCommands.silenceServerLog();
        try {
            return new UndeleteCommand(
                    BackupUrl.parse(url), keyFile, new KeyPrefix(line.text(UndeleteVerb.PREFIX)), point, run, terminal);
        } catch (IllegalArgumentException e) {
            throw Invocation.usage("--backup-url " + e.getMessage());
        }
    }

    ExitCode perform() throws CommandFailure {
        try (ObjectStore store = ObjectStore.openForRestore(url, this::warn)) {
            return point instanceof RestorePoint.Newest ? list(store) : undelete(store);
        } catch (InterruptedException e) {
            throw interrupted();
        } catch (IOException
                | UncheckedIOException
                | UnusableDataDir
                | MalformedBytesException
                | IllegalArgumentException
                | IllegalStateException e) {
            throw Thread.interrupted() ? interrupted() : SnapshotCommands.fault(url + ": " + Reason.of(e));
        }
    }

    private ExitCode list(ObjectStore store) throws IOException, InterruptedException, CommandFailure {
        Path room = room();
        Instant now = Instant.now();
        Catalog catalog = read(store, head -> !head.time().isBefore(now));
        Inventory inventory = catalog.select(point, this::warn);
        Instant wanted = inventory.periods().getLast().to().minus(run.line().duration(UndeleteVerb.SINCE));
        RestorePoint start = DeletionScan.start(
                inventory, wanted, run.line().isGiven(UndeleteVerb.SINCE) ? Long.MAX_VALUE : MAX_SEARCHED_BYTES);
        FileProgress progress = new FileProgress(url.toString(), terminal);
        DeletionListing listing = new Rebuild(inventory, start, true, progress::at, this::warn).read(room, past -> {
            past.period().gap().ifPresent(this::warn);
            return new DeletionListing(
                    inventory.id(),
                    past.reached().time(),
                    past.period().to(),
                    DeletionScan.after(past, prefix, progress::at));
        });
        terminal.printLine(isJson() ? listing.json() : listing.text());
        if (listing.from().isAfter(inventory.periods().getLast().from())) {
            terminal.printError("The backup has earlier changes; search them with a greater --since.");
        } else if (catalog.timelines().size() > 1) {
            terminal.printError("Other timelines were not searched; name one with --timeline.");
        }
        return ExitCode.OK;
    }

    private ExitCode undelete(ObjectStore store) throws IOException, InterruptedException, CommandFailure {
        // These ask for passwords, but connect only when the past state has keys of their API.
        Cluster v2 = MigrateVerb.v2Cluster(run);
        V3Calls v3 = V3Calls.of(run.client());
        Path room = room();
        Catalog catalog = read(store, head -> switch (point) {
            case RestorePoint.AtTime(Instant time) -> !head.time().isBefore(time) || time.isAfter(Instant.now());
            case RestorePoint.AtRevision(long revision) -> head.revision() >= revision;
            case RestorePoint.Newest _ -> true;
        });
        FileProgress progress = new FileProgress(url.toString(), terminal);
        var rebuild = new Rebuild(catalog.select(point, this::warn), point, true, progress::at, this::warn);
        var undeletion = new Undeletion(
                catalog,
                !run.line().text(BackupVerbs.TIMELINE).isEmpty(),
                prefix,
                key -> UndeleteClient.connect(v2, key),
                v3,
                progress::at,
                this::warn);
        return rebuild.read(
                room,
                past -> undeletion.run(
                        past,
                        new UndeleteReport(
                                run.host(), isJson(), run.line().isSet(UndeleteVerb.DRY_RUN), past.reached())));
    }

    /// Lists the backup. If a cluster seems to be writing it, this waits until it has what is needed.
    private Catalog read(ObjectStore store, Predicate<Head> needed) throws IOException, InterruptedException {
        Optional<BackupKey> key = keyFile.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(Path.of(keyFile)));
        String timeline = run.line().text(BackupVerbs.TIMELINE);
        Catalog catalog = Catalog.read(store, key, timeline);
        BackupWait wait = BackupWait.ofNewest(catalog);
        Duration age = Duration.between(wait.listedEnd(), Instant.now()).abs();
        if (age.compareTo(USUAL_LAG) > 0
                || wait.inventory().head().filter(needed).isPresent()) {
            return catalog;
        }
        var _ = wait.until(needed, USUAL_LAG);
        return Catalog.read(store, key, timeline);
    }

    /// The place for the past state. From here on, a signal lets the command remove it.
    private Path room() throws CommandFailure {
        String variable = run.host().variable("TMPDIR");
        Path room = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
        if (!Files.isDirectory(room) || !Files.isWritable(room)) {
            throw SnapshotCommands.fault("cannot write to " + GoText.quote(room.toString())
                    + "; set TMPDIR to a directory with room for twice the data");
        }
        run.host().catchSignals();
        return room;
    }

    private boolean isJson() {
        return run.line().text(V3Options.WRITE_OUT).equals("json");
    }

    private void warn(String text) {
        terminal.printError("Warning: " + text);
    }

    private static CommandFailure interrupted() {
        return Invocation.failure(ExitCode.BAD_ARGUMENTS, "interrupted; no key was changed");
    }
}
