package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.bench.Directories;
import io.muster.bench.Image;
import io.muster.testing.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What `./muster package` makes of the distribution. Each format is built when a test JVM first asks for it.
final class Packed {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Path SOURCES =
            Path.of(System.getProperty("muster.sources", "..")).toAbsolutePath();

    private static @Nullable String inputs;

    private final Path folder;

    private Packed(Path folder) {
        this.folder = folder;
    }

    /// The files that all suites of a run share.
    static Packed once() {
        return into(Path.of("target", "packed").toAbsolutePath());
    }

    static Packed into(Path folder) {
        return new Packed(folder);
    }

    Path archive() {
        return file("archive", ".tar.gz");
    }

    Path debian() {
        Prerequisites.program("dpkg-deb", "dpkg");
        return file("debian", ".deb");
    }

    Path sysext() {
        Prerequisites.program("mksquashfs", "squashfs-tools");
        return file("sysext", ".raw");
    }

    private Path file(String format, String suffix) {
        Path image = Image.current().home();
        Prerequisites.require(
                Files.exists(image.resolve("muster.cdx.json")), "the distribution has no SBOM: run ./muster build");
        Path out = folder.resolve(format);
        Path stamp = out.resolve("built-from-" + inputs(image));
        ForkLock.holding("package-" + Fingerprint.of(out.toString()), () -> {
            if (!Files.exists(stamp)) {
                Directories.delete(out);
                String script = SOURCES.resolve("dist/package.sh").toString();
                Command packed = Command.run(
                        Files.createDirectories(out),
                        Map.of("MUSTER_GZIP_LEVEL", "1"),
                        List.of("sh", script, image.toString(), out.toString(), format),
                        LIMIT);
                assertEquals(0, packed.exitCode(), packed.toString());
                Files.createFile(stamp);
            }
        });
        return only(out, suffix);
    }

    /// Everything that `package.sh` reads.
    private static synchronized String inputs(Path image) {
        if (inputs == null) {
            inputs = Fingerprint.of(
                    System.getenv().getOrDefault("SOURCE_DATE_EPOCH", ""),
                    Command.run(SOURCES, "sh", "-c", "git log -1 --format=%ct").output(),
                    Fingerprint.ofFiles(
                            image,
                            SOURCES.resolve("dist/package.sh"),
                            SOURCES.resolve("dist/package"),
                            SOURCES.resolve("examples"),
                            SOURCES.resolve("CHANGELOG.md")));
        }
        return inputs;
    }

    /// Downloads a package of Debian into a new subdirectory, without installing it. Skips the test if that fails.
    static Path download(String name, Path directory) throws IOException {
        Path apt = Prerequisites.program("apt-get", "apt");
        Path folder = Files.createDirectory(directory.resolve(name));
        Command loaded = Command.run(folder, Map.of(), List.of(apt.toString(), "download", name), LIMIT);
        Prerequisites.require(loaded.exitCode() == 0, "apt-get cannot download " + name + ": " + loaded.errors());
        return only(folder, ".deb");
    }

    /// The one file in a folder whose name has this ending.
    static Path only(Path folder, String end) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(end))
                    .reduce((one, other) -> {
                        throw new IllegalStateException(one + " and " + other);
                    })
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list " + folder, e);
        }
    }
}
