package io.muster.storage;

import io.muster.common.os.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A second copy of etcd's WAL in the data directory's [EtcdFiles#KEPT], if the first is in a directory of its own.
///
/// Operators empty a `--wal-dir` to reset a member, which must not prevent a rollback. The first copy stays where
/// [EtcdFiles#LIST] says, because release 0.3.0 knows no other.
final class SpareEtcdWal {
    private static final Logger LOG = LoggerFactory.getLogger(SpareEtcdWal.class);
    private static final String FOLDER = "spare-wal";

    /// The space that a copy leaves to the member.
    private static final long RESERVE = 1L << 30;

    private SpareEtcdWal() {}

    /// Makes the copy, unless it exists or is not needed. A failure does not keep the member from starting.
    static void keep(Path dataDir) {
        Path kept = dataDir.resolve(EtcdFiles.KEPT);
        try {
            List<Path> outside = EtcdFiles.moves(dataDir).stream()
                    .map(MemberDir.Move::to)
                    .filter(file -> !file.startsWith(kept))
                    .toList();
            // The WAL is of no use without the other files, and those can be too large to copy.
            if (!outside.isEmpty()
                    && outside.stream().allMatch(file -> EtcdFiles.isWal(file) && Files.exists(file))
                    && !Files.exists(kept.resolve(FOLDER))) {
                try (FileChannel _ = DataDir.lock(dataDir)) {
                    write(outside, kept);
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot copy etcd's WAL to {}, so keep the folder {} when you empty the WAL's directory: {}",
                    kept,
                    EtcdFiles.KEPT,
                    Reason.of(e));
        }
    }

    /// The present place of a file that was set aside: its spare copy, if only that exists.
    static Path locate(Path dataDir, MemberDir.Move move) {
        Path spare = dataDir.resolve(EtcdFiles.KEPT)
                .resolve(FOLDER)
                .resolve(move.to().getFileName());
        return !Files.exists(move.to()) && Files.exists(spare) ? spare : move.to();
    }

    private static void write(List<Path> files, Path kept) throws IOException {
        Path draft = kept.resolve(FOLDER + ".tmp");
        Directories.delete(draft);
        FilePermissions.makeDirectoryWithin(kept, draft);
        try {
            for (Path file : files) {
                linkOrCopy(file, draft);
            }
            DataDir.force(draft);
            new MemberDir.Move(draft, kept.resolve(FOLDER)).perform();
        } finally {
            Directories.delete(draft);
        }
    }

    private static void linkOrCopy(Path file, Path folder) throws IOException {
        Path spare = folder.resolve(file.getFileName());
        try {
            Files.createLink(spare, file);
        } catch (IOException | UnsupportedOperationException _) {
            if (Files.getFileStore(folder).getUsableSpace() - Files.size(file) < RESERVE) {
                throw new IOException("less than " + (RESERVE >> 20) + " MiB would stay free");
            }
            DataDirCopy.copyFile(file, spare);
            DataDir.force(spare);
        }
    }
}
