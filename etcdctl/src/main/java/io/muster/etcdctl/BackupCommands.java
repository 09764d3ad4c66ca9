package io.muster.etcdctl;

import io.muster.backup.lineage.BackupLineage;
import io.muster.backup.lineage.BackupOrigin;
import io.muster.backup.lineage.LineageText;
import io.muster.backup.lineage.TimelineDrop;
import io.muster.backup.lineage.TimelineSummary;
import io.muster.backup.restore.Catalog;
import io.muster.backup.restore.Inventory;
import io.muster.backup.restore.LateRestore;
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
import io.muster.offline.NewCluster;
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

/// `backup list`, `verify`, `restore` and `drop`. They need no running member.
record BackupCommands(BackupUrl url, Invocation run, Terminal terminal) {
    private static final ExitCode ONLY_PAST_IS_DAMAGED = new ExitCode(3);

    private interface StoreWork {
        void on(ObjectStore store, Optional<BackupKey> key) throws IOException, CommandFailure, InterruptedException;
    }

    private interface Listing {
        Catalog of(ObjectStore store, Optional<BackupKey> key) throws IOException;
    }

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
                warn("the other timelines were not read; verify them with --timeline");
            }
        });
    }

    ExitCode restore() throws CommandFailure, InterruptedException {
        RestorePoint point = point(run.line());
        SnapshotVerbs.Destination to = SnapshotVerbs.destination(run, terminal);
        DataDirCommands directories = new DataDirCommands(terminal, to.options().replace());
        return perform((store, key) -> Catalog.readFor(point, store, key, timeline()), (catalog, progress) -> {
            directories.prepare(to.paths());
            Optional<LateRestore> late = lateRestore(catalog, to.cluster());
            Inventory inventory =
                    late.isPresent() ? late.get().select(catalog, point) : catalog.select(point, this::warn);
            var rebuild = new Rebuild(inventory, point, !to.options().skipHashCheck(), progress::at, this::warn);
            Rebuild.Reached reached = rebuild.intoTargetFor(to.paths().data(), state -> (origin, image, v3) -> {
                BackupOrigin begins = late.isPresent() ? late.get().originOf(state) : catalog.originOf(state, point);
                directories.begin(
                        to.cluster().withOrigin(origin).withBackupOrigin(begins.toText()),
                        to.paths(),
                        image,
                        v3,
                        to.options().bump());
                directories.warnOfRevocations(to.cluster(), image);
                if (late.isEmpty()) {
                    warnOfLackingWrites(catalog, begins);
                }
            });
            SnapshotCommands.printMembers(to.cluster(), terminal);
            terminal.printLine("Restored " + reached);
        });
    }

    private Optional<LateRestore> lateRestore(Catalog catalog, NewCluster cluster)
            throws IOException, InterruptedException {
        Optional<LateRestore> late = LateRestore.find(
                catalog.lineage(), cluster.clusterId(), cluster.self().id());
        if (late.isEmpty()) {
            return late;
        }
        warn("the cluster of the timeline " + late.get().started().id() + " started without this member; waiting up to "
                + late.get().silenceLimit().toSeconds() + " s to see whether it runs");
        if (late.get().isRunning(catalog)) {
            warn("it is running. This restores the state that it began with; the member gets the rest from it");
            return late;
        }
        warn("it seems to be lost. If you keep its other members, restore this one with "
                + late.get().options());
        return Optional.empty();
    }

    private void warnOfLackingWrites(Catalog catalog, BackupOrigin origin) {
        List<TimelineSummary> dropped = catalog.droppedBy(origin);
        if (!dropped.isEmpty()) {
            warn("this state lacks writes of " + LineageText.names(dropped)
                    + ". They count as dropped once the new cluster runs with this --backup-url");
        }
        List<TimelineSummary> left = catalog.lineage().lackedBy(origin);
        if (!left.isEmpty()) {
            warn("this state lacks writes of " + LineageText.names(left)
                    + ". doctor will report them until you run etcdctl backup drop");
        }
    }

    ExitCode drop() throws CommandFailure, InterruptedException {
        String given = run.line().text(BackupVerbs.DROPPED);
        if (given.isEmpty()) {
            throw Invocation.usage("this command needs --timeline; etcdctl backup list shows the names");
        }
        List<String> names = List.of(given.split(",", -1));
        return withStore((store, key) -> {
            BackupLineage after = new TimelineDrop(store, key).perform(names, Instant.now());
            for (TimelineSummary each : after.timelines()) {
                if (names.contains(each.id().toString())) {
                    if (!each.isDropped()) {
                        throw new IOException(
                                "the timeline " + each.id()
                                        + " has had more writes meanwhile; stop its cluster, or give that another --backup-url");
                    }
                    terminal.printLine(
                            "Dropped the writes of the timeline " + each.id() + ", which " + LineageText.extent(each));
                }
            }
            after.chosen()
                    .filter(TimelineSummary::hasSnapshot)
                    .ifPresentOrElse(
                            chosen -> terminal.printLine("A restore now uses the timeline " + chosen.id() + ", which "
                                    + LineageText.extent(chosen)),
                            () -> warn(new LineageText(after).undecided()));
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

    private String timeline() {
        return run.line().text(BackupVerbs.TIMELINE);
    }

    private ExitCode perform(Work work) throws CommandFailure, InterruptedException {
        return perform((store, key) -> Catalog.read(store, key, timeline()), work);
    }

    private ExitCode perform(Listing listing, Work work) throws CommandFailure, InterruptedException {
        return withStore((store, key) -> {
            Catalog catalog = listing.of(store, key);
            catalog.unreadable().forEach(this::warn);
            work.on(catalog, new FileProgress(url.toString(), terminal));
        });
    }

    private ExitCode withStore(StoreWork work) throws CommandFailure, InterruptedException {
        String keyFile = run.line().text(BackupVerbs.KEY_FILE);
        try (ObjectStore store = ObjectStore.openForRestore(url, this::warn)) {
            Optional<BackupKey> key =
                    keyFile.isEmpty() ? Optional.empty() : Optional.of(BackupKey.read(Path.of(keyFile)));
            work.on(store, key);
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
