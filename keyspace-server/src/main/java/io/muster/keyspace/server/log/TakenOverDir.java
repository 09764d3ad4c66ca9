package io.muster.keyspace.server.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The place of our files in a data directory that another etcd has written: the folder `muster`, which is like a
/// data directory of its own. What the other etcd has written stays as it is.
public final class TakenOverDir {
    private static final String NAME = "muster";
    private static final String ORIGIN = "origin";

    private TakenOverDir() {}

    /// The writer of a new member's files.
    @FunctionalInterface
    public interface Writer {
        /// Writes the files.
        ///
        /// @param dataDir the data directory of the new member
        /// @param walDir the directory of its log; null for a place below `dataDir`
        void write(Path dataDir, @Nullable Path walDir) throws IOException;
    }

    /// The directory to use in place of `dataDir`; `dataDir` itself when it was not taken over.
    static Path home(Path dataDir) {
        Path beside = dataDir.resolve(NAME);
        return Files.exists(MemberDir.in(beside)) ? beside : dataDir;
    }

    /// The directory of our log, where the other etcd's own log is in `walDir`.
    static @Nullable Path log(@Nullable Path walDir) {
        return walDir == null ? null : walDir.resolve(NAME);
    }

    /// The text that was saved when the directory was taken over; empty when that has not happened.
    public static Optional<String> origin(Path dataDir) throws IOException {
        Path origin = MemberDir.in(dataDir.resolve(NAME)).resolve(ORIGIN);
        return Files.exists(origin) ? Optional.of(Files.readString(origin)) : Optional.empty();
    }

    /// Creates our files beside the others. They are there as a whole or, after a failure or a crash, not at all.
    ///
    /// @param origin a text to save with them
    /// @throws UnusableDataDir when another process does the same
    public static void create(Path dataDir, @Nullable Path walDir, String origin, Writer writer) throws IOException {
        Path home = dataDir.resolve(NAME);
        Path log = log(walDir);
        checkIsFree(home);
        FilePermissions.makeDirectory(home);
        try (FileChannel _ = DataDir.lock(home)) {
            removeRemains(home, log);
            try (Scratch scratch = Scratch.in(home)) {
                writer.write(scratch.directory(), log);
                Path made = MemberDir.in(scratch.directory());
                DataDir.write(made, ORIGIN, origin);
                Files.move(made, MemberDir.in(home), StandardCopyOption.ATOMIC_MOVE);
                DataDir.force(home);
                DataDir.force(dataDir);
            } catch (IOException | RuntimeException e) {
                removeRemains(home, log);
                Directories.delete(home);
                throw e;
            }
        }
    }

    private static void checkIsFree(Path home) throws IOException {
        for (Path file : content(home)) {
            String name = file.getFileName().toString();
            if (!name.equals("lock") && !name.startsWith(Scratch.PREFIX)) {
                throw new UnusableDataDir("the folder " + home + " is needed for the data of this server, but it holds "
                        + name + "; move it away");
            }
        }
    }

    // A takeover may have been interrupted by a crash.
    private static void removeRemains(Path home, @Nullable Path log) throws IOException {
        for (Path file : content(home)) {
            if (file.getFileName().toString().startsWith(Scratch.PREFIX)) {
                Directories.delete(file);
            }
        }
        if (log != null) {
            Directories.delete(log);
        }
    }

    private static List<Path> content(Path home) throws IOException {
        if (!Files.exists(home)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(home)) {
            return files.toList();
        }
    }
}
