package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.muster.bench.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// The images of the Docker suites, built from local files by the first test JVM that needs one. The tag is a hash of
/// the inputs. A build removes the older tags of its repository, so an engine keeps one image of each kind.
final class DockerImages {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Path DIST =
            Path.of(System.getProperty("muster.sources", ".."), "dist").toAbsolutePath();

    private DockerImages() {}

    private interface Build {
        void create(String image) throws IOException;
    }

    /// Stock Debian.
    static String debian(DebianRootFs system) {
        Path tar = system.tar();
        String tag = Fingerprint.of(tar.toString(), String.valueOf(tar.toFile().lastModified()));
        return ensure(
                "debian-" + system.variant(),
                tag,
                image -> build(image, "FROM scratch\nADD rootfs.tar /", Map.of("rootfs.tar", tar)));
    }

    /// Debian with the package's files. `dpkg --configure muster` completes the installation.
    static String unpacked(DebianRootFs system) {
        return derived(
                "unpacked-" + system.variant(),
                debian(system),
                "COPY muster.deb /tmp/\nRUN dpkg --unpack /tmp/muster.deb && rm /tmp/muster.deb",
                Map.of("muster.deb", Packed.once().debian()));
    }

    /// Debian with the package installed.
    static String installed(DebianRootFs system) {
        return derived("installed-" + system.variant(), unpacked(system), "RUN dpkg --configure muster", Map.of());
    }

    /// What `./muster container` makes of a distribution.
    static String container(String kind, Path distribution) {
        Path script = DIST.resolve("container.sh");
        // The script copies libraries of this machine; the loader's cache changes with them.
        String inputs =
                Fingerprint.ofFiles(distribution, script, DIST.resolve("container"), Path.of("/etc/ld.so.cache"));
        return ensure(kind, inputs, image -> {
            List<String> line = List.of("sh", script.toString(), distribution.toString(), image);
            Command built = Command.run(DIST, DockerEngine.environment(), line, LIMIT);
            assertEquals(0, built.exitCode(), built.toString());
        });
    }

    /// Another image plus Dockerfile instructions.
    ///
    /// @param files the build context, by name
    static String derived(String kind, String parent, String instructions, Map<String, Path> files) {
        String dockerfile = "FROM " + parent + "\n" + instructions;
        String contents = Fingerprint.ofFiles(files.values().stream().sorted().toArray(Path[]::new));
        return ensure(kind, Fingerprint.of(dockerfile, contents), image -> build(image, dockerfile, files));
    }

    /// Testcontainers' `ImageFromDockerfile` would spend seconds on compressing the context.
    private static void build(String image, String dockerfile, Map<String, Path> files) throws IOException {
        Path context = Files.createTempDirectory("muster-context-");
        try {
            Files.writeString(context.resolve("Dockerfile"), dockerfile);
            for (Map.Entry<String, Path> file : files.entrySet()) {
                Files.createSymbolicLink(context.resolve(file.getKey()), file.getValue());
            }
            Process tar = new ProcessBuilder("tar", "--dereference", "-C", context.toString(), "-cf", "-", ".").start();
            try (InputStream archive = tar.getInputStream()) {
                DockerEngine.client()
                        .buildImageCmd(archive)
                        .withTags(Set.of(image))
                        .withForcerm(true)
                        .withNetworkMode("none")
                        .start()
                        .awaitImageId(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            Directories.delete(context);
        }
    }

    private static String ensure(String kind, String tag, Build build) {
        DockerClient docker = DockerEngine.client();
        String repository = "muster-test-" + kind;
        String image = repository + ":" + tag;
        ForkLock.holding(repository, () -> {
            List<String> existing = tags(docker, repository);
            if (!existing.contains(image)) {
                build.create(image);
                existing.forEach(outdated -> remove(docker, outdated));
            }
        });
        return image;
    }

    private static List<String> tags(DockerClient docker, String repository) {
        return docker.listImagesCmd().withReferenceFilter(repository).exec().stream()
                .flatMap(image -> Arrays.stream(Objects.requireNonNullElse(image.getRepoTags(), new String[0])))
                .filter(tag -> tag.startsWith(repository + ":"))
                .toList();
    }

    private static void remove(DockerClient docker, String image) {
        try {
            docker.removeImageCmd(image).exec();
        } catch (ConflictException | NotFoundException e) {
            System.out.println("another run uses or has removed " + image + ": " + e.getMessage());
        }
    }
}
