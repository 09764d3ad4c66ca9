package io.muster.etcdctl.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the files that an argument stands for.
final class AuditFiles {
    /// The path that the manual recommends, which the packaged units may write.
    static final String USUAL = "/var/log/muster/audit.log";

    private AuditFiles() {}

    /// The files in a directory, or a file with its rotated ones. Each has its real path.
    static List<Path> of(Path given) throws IOException {
        if (Files.isDirectory(given)) {
            return list(given, _ -> true);
        }
        // Such as the pipe of `<(ssh ...)`.
        if (Files.exists(given) && !Files.isRegularFile(given)) {
            return List.of(given);
        }
        // Right after logrotate's move, only rotated files exist.
        Path file = Files.exists(given) ? given.toRealPath() : given.toAbsolutePath();
        Pattern names = Pattern.compile(Pattern.quote(String.valueOf(file.getFileName())) + "([.-]\\d.*|\\.gz)?");
        List<Path> found = list(file.resolveSibling(""), names.asMatchPredicate());
        if (found.isEmpty()) {
            throw new NoSuchFileException(given.toString());
        }
        return found;
    }

    private static List<Path> list(Path directory, Predicate<String> names) throws IOException {
        try (Stream<Path> files = Files.list(directory.toRealPath())) {
            return files.filter(file -> names.test(String.valueOf(file.getFileName())) && Files.isRegularFile(file))
                    .sorted()
                    .toList();
        }
    }
}
