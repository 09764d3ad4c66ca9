package io.muster.common.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// The mount table of this process.
public final class Mounts {
    private static final Path TABLE = Path.of("/proc/self/mountinfo");

    private Mounts() {}

    /// Whether a file system is mounted at a path; false on a system without the table.
    public static boolean isMountPoint(Path file) throws IOException {
        if (!Files.exists(TABLE) || !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        String escaped = file.toRealPath(LinkOption.NOFOLLOW_LINKS)
                .toString()
                .replace("\\", "\\134")
                .replace(" ", "\\040")
                .replace("\t", "\\011")
                .replace("\n", "\\012");
        return new String(Files.readAllBytes(TABLE), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 6))
                .anyMatch(fields -> fields.length == 6 && fields[4].equals(escaped));
    }
}
