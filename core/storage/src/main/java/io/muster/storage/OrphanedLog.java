package io.muster.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The log in the `--wal-dir` of a migrated member whose `member` was deleted.
///
/// etcd rebuilds a member from a WAL that is still complete. This log begins with the imported data instead, so the
/// member needs another import from [EtcdFiles#KEPT] first.
public final class OrphanedLog {
    private static final String DRAFT = "import.tmp";
    // A migration writes a head, a vote and the place of its snapshot.
    private static final int FIRST_RECORDS = 3;
    private static final int FIRST_BYTES = 4096;

    private final Path dataDir;
    private final Path walDir;
    private final List<LogRecord> beginning;

    private OrphanedLog(Path dataDir, Path walDir, List<LogRecord> beginning) {
        this.dataDir = dataDir;
        this.walDir = walDir;
        this.beginning = beginning;
    }

    /// Empty unless there is no member, the log begins with a snapshot, and etcd's files still exist.
    public static Optional<OrphanedLog> find(Path dataDir, @Nullable Path walDir) throws IOException {
        if (walDir == null || DataDir.isOurs(dataDir)) {
            return Optional.empty();
        }
        Path first = walDir.resolve(WriteAheadLog.segmentName(1));
        int files = EtcdFiles.moves(dataDir).size();
        if (files == 0 || EtcdFiles.kept(dataDir).size() < files || !Files.exists(first)) {
            return Optional.empty();
        }
        List<LogRecord> records = firstRecords(first);
        return records.size() == FIRST_RECORDS && records.getLast() instanceof LogRecord.Replaced
                ? Optional.of(new OrphanedLog(dataDir.toAbsolutePath(), walDir, records))
                : Optional.empty();
    }

    /// Whether a migration with this result wrote the log, and not a restore or another member since then.
    public boolean beginsWith(MemberIdentity identity, LogRecord.Vote vote, SnapshotMeta snapshot) {
        return beginning.equals(List.of(
                new LogRecord.Head(RecordCodec.FORMAT, identity.clusterId(), identity.memberId(), 1),
                vote,
                new LogRecord.Replaced(snapshot.index(), snapshot.term())));
    }

    /// Creates the member's files except for a log, as a whole or not at all.
    ///
    /// @param source see [TakenOverDir#source]
    public void rebuildMember(String source, TakenOverDir.Writer writer) throws IOException {
        Path draft = dataDir.resolve(EtcdFiles.KEPT).resolve(DRAFT);
        Path from = MemberDir.in(draft);
        Path to = MemberDir.in(dataDir);
        try (FileChannel _ = DataDir.lock(dataDir)) {
            Directories.delete(draft);
            try (RenamePlan plan = new RenamePlan(dataDir)) {
                writer.write(draft, null);
                for (Path file : MemberDir.content(from)) {
                    if (!file.startsWith(from.resolve("wal"))
                            && !file.endsWith(LogEnd.FILE)
                            && !file.endsWith(EtcdGuard.NAME)) {
                        var _ = plan.moveOrCopy(file, to.resolve(from.relativize(file)));
                    }
                }
                for (Path guard : EtcdGuard.all(dataDir)) {
                    if (!Files.exists(guard)) {
                        plan.makeDirectory(guard);
                    }
                }
                plan.write(to.resolve(TakenOverDir.SOURCE), source);
                plan.write(to.resolve(LogLocation.WAL_DIR), LogLocation.text(to, walDir));
                plan.commit();
                RenamePlan.finish(dataDir, () -> {});
            } finally {
                if (!RenamePlan.isPending(dataDir)) {
                    Directories.delete(draft);
                }
            }
        }
    }

    private static List<LogRecord> firstRecords(Path segment) throws IOException {
        ByteBuffer bytes;
        try (InputStream in = Files.newInputStream(segment)) {
            bytes = ByteBuffer.wrap(in.readNBytes(FIRST_BYTES));
        }
        List<LogRecord> records = new ArrayList<>();
        for (var next = RecordCodec.read(bytes, 0);
                next != null && records.size() < FIRST_RECORDS;
                next = RecordCodec.read(bytes, next.end())) {
            if (next.record() instanceof LogRecord.Vote) {
                // It replaces the empty vote of a new log.
                records.removeIf(LogRecord.Vote.class::isInstance);
            }
            records.add(next.record());
        }
        return records;
    }
}
