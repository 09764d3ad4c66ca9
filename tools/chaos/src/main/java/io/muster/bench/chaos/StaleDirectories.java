package io.muster.bench.chaos;

import io.muster.bench.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The directories of runs that were killed before their cleanup. Each name contains the id of the run's
/// process.
final class StaleDirectories {
    private static final Pattern NAME = Pattern.compile("muster-chaos-(\\d+)-.*");

    private StaleDirectories() {}

    /// The prefix of this run's directory.
    static String prefix() {
        return "muster-chaos-" + ProcessHandle.current().pid() + "-";
    }

    /// Unmounts the volumes of ended runs, and deletes their directories. Their members must have ended.
    static void sweep(Path data) throws IOException {
        for (Path folder : list(data)) {
            Matcher name = NAME.matcher(folder.getFileName().toString());
            if (name.matches()
                    && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
                for (Path member : list(folder)) {
                    MemberDisks.NAMES.forEach(
                            volume -> unmount(member.resolve(volume).toString()));
                }
                Directories.delete(folder);
            }
        }
    }

    private static void unmount(String volume) {
        if (SystemCommand.succeeds("mountpoint", "-q", volume)) {
            Stall.thaw(volume);
            SystemCommand.succeeds("umount", "-l", volume);
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
