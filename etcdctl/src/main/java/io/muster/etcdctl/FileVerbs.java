package io.muster.etcdctl;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.common.flags.Arguments;
import io.muster.common.flags.Flag;
import io.muster.common.os.Reason;
import io.muster.keyspace.Key;
import io.muster.offline.BoltSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The verbs that copy keys between a cluster and a file.
final class FileVerbs {
    private static final Flag FORMAT = Flag.text("format", "json or yaml (default: from the file extension)");
    private static final Flag TO = Flag.text("to", "write to this file instead of stdout");
    private static final Flag WITH_HIDDEN =
            Flag.toggle("with-hidden", "include hidden keys; needs a Muster member and the right to save snapshots");
    private static final Flag LOSSY = Flag.toggle("lossy", "replace bytes that are not UTF-8 instead of failing");
    private static final Flag DRY_RUN = Flag.toggle("dry-run", "print the changes without applying them");
    private static final Flag SNAP = Flag.text("snap", "import an etcd v2 store dump (JSON) instead");
    private static final Flag HIDDEN = Flag.list("hidden", "with --snap: hidden keys to import, comma-separated");
    private static final Flag CLIENTS =
            new Flag(List.of("c"), Flag.Kind.NUMBER, "10", "with --snap: ignored; accepted for compatibility");

    private static final Flag DATA_DIR = Flag.text("data-dir", "data directory of a running or stopped member");
    private static final Flag WAL_DIR = Flag.text("wal-dir", "dedicated WAL directory, if the member has one");

    static final Verb EXPORT = new Verb.Leaf(
            "export",
            "export a directory (default /) recursively as JSON or YAML",
            "[key]",
            List.of(FORMAT, TO, WITH_HIDDEN, LOSSY),
            FileVerbs::export);
    static final Verb IMPORT = new Verb.Leaf(
            "import",
            "import keys from an export file or a data directory; other keys are kept",
            "<file or -> [key]",
            List.of(DRY_RUN, FORMAT, DATA_DIR, WAL_DIR, SNAP, HIDDEN, CLIENTS),
            FileVerbs::load);

    private static final Flag BACKUP_DIR = Flag.text("backup-dir", "destination data directory");
    private static final Flag BACKUP_WAL_DIR = Flag.text("backup-wal-dir", "dedicated destination WAL directory");

    private static final Flag WITH_V3 = Flag.toggle("with-v3", "ignored; the backup always has the v3 data");

    static final Verb BACKUP = new Verb.Leaf(
            "backup",
            "back up a member's data directory; the copy starts a new single-member cluster. For --backup-url, use backup list, verify, restore or undelete",
            "",
            List.of(DATA_DIR, WAL_DIR, BACKUP_DIR, BACKUP_WAL_DIR, WITH_V3),
            FileVerbs::backup);

    private FileVerbs() {}

    private static Subcommand backup(Arguments line, Terminal terminal) throws CommandFailure {
        String from = line.text(DATA_DIR);
        String to = line.text(BACKUP_DIR);
        if (from.isEmpty() || to.isEmpty()) {
            throw CommandFailure.error(
                    ExitCode.BAD_ARGUMENTS, "name the directories: backup --data-dir ... --backup-dir ...");
        }
        return new Subcommand.BackUp(
                DataDirCommands.DataDirPaths.of(from, line.text(WAL_DIR)),
                DataDirCommands.DataDirPaths.of(to, line.text(BACKUP_WAL_DIR)));
    }

    private static Subcommand export(Arguments line, Terminal terminal) throws CommandFailure {
        if (line.isSet(WITH_HIDDEN) && line.isSet(LOSSY)) {
            throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "export takes either --with-hidden or --lossy");
        }
        return new Subcommand.Export(
                keyAt(line, 0),
                DocumentFormat.of(line.text(FORMAT), line.text(TO), DocumentFormat.JSON),
                line.text(TO),
                line.isSet(WITH_HIDDEN),
                line.isSet(LOSSY));
    }

    private static Subcommand load(Arguments line, Terminal terminal) throws CommandFailure {
        String dataDir = line.text(DATA_DIR);
        if (!dataDir.isEmpty()) {
            if (!line.text(SNAP).isEmpty()) {
                throw CommandFailure.error(ExitCode.BAD_ARGUMENTS, "import takes one source: --data-dir or --snap");
            }
            Operands.refuseSurplus(line, 1, "import --data-dir");
            DataDirCommands commands = new DataDirCommands(terminal);
            StoredKeys keys = commands.read(DataDirCommands.DataDirPaths.of(dataDir, line.text(WAL_DIR)));
            if (line.isSet(DRY_RUN)) {
                return new Subcommand.Survey(keys);
            }
            commands.warnOfV3(keys.backup());
            keys.omitted().ifPresent(terminal::printError);
            return new Subcommand.Import(keyAt(line, 0), keys.subtree(Instant.now()), false);
        }
        String snap = line.text(SNAP);
        if (!snap.isEmpty()) {
            Operands.refuseSurplus(line, 0, "import --snap");
            List<Key> hidden = new ArrayList<>();
            for (String key : line.text(HIDDEN).split(",", -1)) {
                if (!key.isEmpty()) {
                    hidden.add(Key.of(key));
                }
            }
            return new Subcommand.Import(Key.ROOT, dump(snap, hidden), line.isSet(DRY_RUN));
        }
        if (line.words().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    "no file to import: name one of export, - for standard input, or --snap with a store of etcd 0.x");
        }
        return loadFile(line, terminal);
    }

    private static Subcommand loadFile(Arguments line, Terminal terminal) throws CommandFailure {
        String file = line.words().getFirst();
        try {
            byte[] bytes = file.equals("-") ? terminal.in().readAllBytes() : Files.readAllBytes(Path.of(file));
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            text = text.startsWith("\uFEFF") ? text.substring(1) : text;
            Object document = DocumentFormat.of(line.text(FORMAT), file, DocumentFormat.guess(text))
                    .read(text);
            Object path = document instanceof Map<?, ?> mapping ? mapping.remove(Subtree.PATH) : null;
            if (path instanceof Map) {
                throw new IllegalArgumentException(Subtree.PATH + " must be a key, such as /app");
            }
            Key origin = path == null ? Key.ROOT : Key.of(path.toString());
            Key key = line.words().size() > 1 ? keyAt(line, 1) : origin;
            return new Subcommand.Import(key, Subtree.of(document, key), line.isSet(DRY_RUN), key.equals(origin));
        } catch (CharacterCodingException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS,
                    file
                            + ": is not UTF-8; convert text with iconv, or examine a snapshot with etcdctl snapshot status");
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, "cannot read " + Reason.of(Path.of(file), e));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.BAD_ARGUMENTS, file + ": " + e.getMessage());
        }
    }

    private static Subtree dump(String file, List<Key> hidden) throws CommandFailure {
        try {
            refuseV3(file);
            return new StoreDump(Instant.now(), hidden).read(Files.readAllBytes(Path.of(file)));
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.BAD_ARGUMENTS, "cannot read snapshot file " + Reason.of(Path.of(file), e));
        }
    }

    private static void refuseV3(String file) throws IOException, CommandFailure {
        // A pipe can be read only once.
        if (Files.isRegularFile(Path.of(file))) {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                if (BoltSnapshot.isBolt(in.readNBytes(BoltSnapshot.SIGNATURE_BYTES))) {
                    throw SnapshotCommands.fault(file + " is a v3 snapshot or etcd's v3 store, not a dump of v2 keys;"
                            + " use etcdctl snapshot restore");
                }
            }
        }
    }

    private static Key keyAt(Arguments line, int place) {
        return line.words().size() > place ? Key.of(line.words().get(place)) : Key.ROOT;
    }
}
