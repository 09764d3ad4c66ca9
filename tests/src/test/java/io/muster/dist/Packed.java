package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Image;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// What `./muster package` makes of the image.
/// Each format is built when it is first asked for.
final class Packed {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Packed SHARED = into(Path.of("target", "packed").toAbsolutePath());

    private final Path folder;
    private final Set<String> built = new HashSet<>();

    private Packed(Path folder) {
        this.folder = folder;
    }

    /// The files that all suites of a run share.
    static Packed once() {
        return SHARED;
    }

    static Packed into(Path folder) {
        return new Packed(folder);
    }

    Path archive() throws IOException {
        return file("archive", ".tar.gz");
    }

    Path debian() throws IOException {
        Tool.require("dpkg-deb", "dpkg");
        return file("debian", ".deb");
    }

    Path sysext() throws IOException {
        Tool.require("mksquashfs", "squashfs-tools");
        return file("sysext", ".raw");
    }

    private synchronized Path file(String format, String suffix) throws IOException {
        if (!built.contains(format)) {
            build(format);
            built.add(format);
        }
        return only(folder, suffix);
    }

    private void build(String format) throws IOException {
        Files.createDirectories(folder);
        Path image = Image.current().home();
        if (!Files.exists(image.resolve("muster.cdx.json"))) {
            throw Tool.leaveOut("left out: the image has no list of what is inside; ./muster build makes it");
        }
        Path script = Path.of(System.getProperty("muster.sources", ".."), "dist/package.sh");
        Command packed = Command.run(
                folder,
                Map.of(),
                List.of("sh", script.toAbsolutePath().toString(), image.toString(), folder.toString(), format),
                LIMIT);
        assertEquals(0, packed.exitCode(), packed.toString());
    }

    /// What lies in a folder under a name that ends so.
    static Path only(Path folder, String end) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(end))
                    .reduce((one, other) -> {
                        throw new IllegalStateException(one + " and " + other);
                    })
                    .orElseThrow();
        }
    }
}
