package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.bench.Image;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The packages and the CDS archives have the same bytes when they are built again.
@Tag("system")
@Tag("programs")
class ReproducibleBuildIT {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @TempDir
    private Path directory;

    @Test
    void theSameImageGivesTheSameBytes() throws IOException {
        Packed first = Packed.once();

        Packed second = Packed.into(directory);

        assertEquals(-1, Files.mismatch(first.archive(), second.archive()), "the archive");
        assertEquals(-1, Files.mismatch(first.debian(), second.debian()), "the package");
        assertEquals(-1, Files.mismatch(first.sysext(), second.sysext()), "the system extension");
    }

    /// Jars and runtime are as their tools make them; what we lay down ourselves must not tell where and when that was.
    @Test
    void theSameClassesAreLaidDownInTheSameBytes() throws IOException {
        Path image = Image.current().home();
        Path sources = Path.of(System.getProperty("muster.sources"));
        Path other = Files.createDirectories(directory.resolve("elsewhere"));
        for (String part : List.of("launch", "runtime")) {
            // a JDK whose modules are a package of their own links no runtime
            if (Files.exists(image.resolve(part))) {
                Command copied =
                        Command.run(other, "cp", "-a", image.resolve(part).toString(), part);
                assertEquals(0, copied.exitCode(), copied.errors());
            }
        }
        copyToSimilarNumbers(image.resolve("lib"), Files.createDirectory(other.resolve("lib")));
        long built = Files.getLastModifiedTime(anyJar(image)).to(TimeUnit.SECONDS);

        Command laid = Command.run(
                directory,
                Map.of("TZ", "Asia/Tokyo", "LC_ALL", "tr_TR.UTF-8", "TMPDIR", directory.toString()),
                List.of(
                        "sh",
                        sources.resolve("dist/cds.sh").toString(),
                        other.toString(),
                        System.getProperty("java.class.path"),
                        "@" + built),
                LIMIT);

        assertEquals(0, laid.exitCode(), laid.output() + laid.errors());
        for (String archive : List.of("servers.jsa", "etcdctl.jsa", "etcdctl-v3.jsa", "check.jsa", "fleet.jsa")) {
            assertEquals(
                    -1,
                    Files.mismatch(
                            image.resolve("cds").resolve(archive),
                            other.resolve("cds").resolve(archive)),
                    archive);
        }
    }

    /// A file system numbers its files as it likes, even so that a map of them by number has them all in one bin.
    private static void copyToSimilarNumbers(Path from, Path to) throws IOException {
        Path spare = Files.createDirectory(to.resolveSibling("spare"));
        int made = 0;
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path place = Files.createFile(spare.resolve(String.valueOf(made)));
                while ((Long) Files.getAttribute(place, "unix:ino") % 64 != 0) {
                    made++;
                    assertTrue(made < 100_000, "this file system has no such numbers");
                    place = Files.createFile(spare.resolve(String.valueOf(made)));
                }
                made++;
                Files.write(place, Files.readAllBytes(file));
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.move(place, copy);
            }
        }
    }

    private static Path anyJar(Path home) throws IOException {
        try (Stream<Path> jars = Files.list(home.resolve("lib"))) {
            return jars.filter(Files::isRegularFile).findAny().orElseThrow();
        }
    }
}
