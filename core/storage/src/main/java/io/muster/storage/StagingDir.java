package io.muster.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// A data directory inside a server's own, in which the server restores a member before it may use it.
public record StagingDir(DataSettings data) {
    static final String NAME = Scratch.PREFIX + "restore";

    // Lists the files that an installation puts into a separate WAL directory, before the member arrives.
    private static final String LOG_FILES = "log-files";

    public Path path() {
        return data.dataDir().resolve(NAME);
    }

    /// Creates it, without the content of an earlier attempt.
    public Path create() throws IOException {
        discard();
        FilePermissions.makeDirectory(data.dataDir());
        FilePermissions.makeDirectoryWithin(data.dataDir(), path());
        return path();
    }

    /// Moves its member into place. After an interruption, that is complete, or [#discard] undoes it.
    ///
    /// @throws UnusableDataDir when there is a member or a log already
    public void install(Instant now) throws IOException {
        if (!DataDir.isOurs(path())) {
            throw new IOException(path() + " has no restored member");
        }
        Path walDir = data.walDir();
        try (StoppedDir stopped = StoppedDir.of(data.dataDir())) {
            if (DataDir.isOurs(data.dataDir()) || (walDir != null && DataDir.holdsLog(walDir))) {
                throw new UnusableDataDir("cannot install the restored member: " + data.dataDir()
                        + " has another one, or --wal-dir has a log; use empty directories");
            }
            if (walDir != null) {
                try (Stream<Path> files = Files.list(MemberDir.in(path()).resolve("wal"))) {
                    List<String> targets = files.map(file -> walDir.toAbsolutePath()
                                    .resolve(file.getFileName())
                                    .toString())
                            .toList();
                    DataDir.write(path(), LOG_FILES, String.join("\n", targets));
                    DataDir.force(data.dataDir());
                }
            }
            var _ = stopped.replace(path(), walDir, now);
        }
        discard();
    }

    /// Deletes it, if it exists, and the log of an interrupted installation.
    public void discard() throws IOException {
        Path list = path().resolve(LOG_FILES);
        if (Files.exists(list) && DataDir.isOurs(path()) && !DataDir.isOurs(data.dataDir())) {
            for (String line : Files.readAllLines(list)) {
                Path file = Path.of(line);
                if (Files.deleteIfExists(file)) {
                    DataDir.force(file.resolveSibling(""));
                }
            }
        }
        if (Files.exists(path())) {
            Directories.delete(path());
        }
    }
}
