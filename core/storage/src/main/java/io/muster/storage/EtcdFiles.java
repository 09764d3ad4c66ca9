package io.muster.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// etcd's own files in a migrated data directory, and their place while Muster uses it.
public final class EtcdFiles {
    /// The folder that keeps them, under their former paths. Each file system has its own, so that a rename suffices.
    public static final String KEPT = "before-migration";

    /// In the data directory's folder: where each file came from.
    static final String LIST = "files";

    private static final String WAL = ".*\\.wal(\\.broken)?|\\d+\\.tmp";

    private EtcdFiles() {}

    /// The files that are still where etcd uses them.
    static List<Path> inPlace(Path dataDir, @Nullable Path walDir) throws IOException {
        Set<Path> seen = new HashSet<>();
        List<Path> files = new ArrayList<>();
        // etcd 2.0.0 had no `member`.
        for (Path base : List.of(MemberDir.in(dataDir), dataDir)) {
            files.addAll(list(base.resolve("snap"), ".*\\.snap(\\..*)?|db(\\.tmp.*)?|tmp.*", seen));
            files.addAll(list(base.resolve("wal"), WAL, seen));
        }
        if (walDir != null) {
            files.addAll(list(walDir, WAL, seen));
        }
        return files;
    }

    /// The same for etcd 0.4.
    static List<Path> ofV04(Path dataDir) throws IOException {
        List<Path> files = new ArrayList<>(list(dataDir, "log", new HashSet<>()));
        files.addAll(list(dataDir.resolve("snapshot"), ".*\\.ss", new HashSet<>()));
        return files;
    }

    /// The files that were set aside, and still exist.
    public static List<Path> kept(Path dataDir) throws IOException {
        return moves(dataDir).stream()
                .map(move -> SpareEtcdWal.locate(dataDir, move))
                .filter(Files::exists)
                .toList();
    }

    /// The description of the etcd whose files were set aside. Unlike `member/source`, it outlives the member.
    public static Optional<String> source(Path dataDir) throws IOException {
        Path file = dataDir.resolve(KEPT).resolve(TakenOverDir.SOURCE);
        return Files.exists(file)
                ? Optional.of(Files.readString(file)).filter(text -> !text.isEmpty())
                : Optional.empty();
    }

    /// How the files were set aside; empty when they were not, or the folder was deleted.
    static List<MemberDir.Move> moves(Path dataDir) throws IOException {
        Path list = dataDir.resolve(KEPT).resolve(LIST);
        return Files.exists(list) ? MoveList.read(dataDir, list) : List.of();
    }

    /// The directory whose folder [#KEPT] gets a file: the outermost one on the file's own file system.
    static Path keeper(Path dataDir, Path file) throws IOException {
        Path directory = file.resolveSibling("");
        for (Path base : List.of(dataDir, MemberDir.in(dataDir))) {
            if (file.startsWith(base) && RenamePlan.canRename(directory, base)) {
                return base;
            }
        }
        return directory;
    }

    static boolean isWal(Path file) {
        return file.getFileName().toString().matches(WAL);
    }

    private static List<Path> list(Path directory, String names, Set<Path> seen) throws IOException {
        // --wal-dir may name one of the other directories.
        if (!Files.isDirectory(directory) || !seen.add(directory.toRealPath())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(names) && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        }
    }
}
