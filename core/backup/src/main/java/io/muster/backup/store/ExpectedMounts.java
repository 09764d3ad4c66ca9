package io.muster.backup.store;

import io.muster.common.os.Mounts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The file systems that a machine is set up to mount, in its fstab or by systemd's mount units.
///
/// @param etc the directory with `fstab`
record ExpectedMounts(Path etc) {
    static final ExpectedMounts OF_MACHINE = new ExpectedMounts(Path.of("/etc"));

    /// Fails if a directory belongs on a file system that is not mounted.
    void check(Path directory) throws IOException {
        Path real = resolved(directory.toAbsolutePath());
        for (String place : places()) {
            if (place.matches("/[^\\x00]+")) {
                Path point = Path.of(place);
                // Only a path that may lead here is accessed, because another mount may hang.
                if ((real.startsWith(point) || directory.startsWith(point)) && !Mounts.isMountPoint(resolved(point))) {
                    throw new IOException(point + " is not mounted, although the machine's fstab or a mount unit lists"
                            + " it; mount it, or remove that entry");
                }
            }
        }
    }

    private List<String> places() throws IOException {
        List<String> places = new ArrayList<>();
        lines(etc.resolve("fstab"))
                .map(line -> line.split("\\s+", 3))
                .filter(fields -> fields.length == 3 && !fields[0].startsWith("#"))
                .forEach(fields -> places.add(fields[1].replace("\\040", " ")));
        Path units = etc.resolve("systemd/system");
        if (Files.isReadable(units)) {
            try (Stream<Path> files = Files.list(units)) {
                for (Path unit :
                        files.filter(file -> file.toString().endsWith(".mount")).toList()) {
                    lines(unit)
                            .filter(line -> line.matches("Where\\s*=.*"))
                            .forEach(line -> places.add(line.split("=", 2)[1].strip()));
                }
            }
        }
        return places;
    }

    private static Stream<String> lines(Path file) throws IOException {
        return Files.isRegularFile(file) && Files.isReadable(file)
                ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                        .lines()
                        .map(String::strip)
                : Stream.of();
    }

    // The last parts need not exist.
    private static Path resolved(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolved(parent).resolve(path.getFileName());
    }
}
