package io.muster.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.testcontainers.images.builder.ImageFromDockerfile;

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
        DockerClient docker = DockerEngine.client();
        Path tar = system.tar();
        String inputs = Fingerprint.of(tar.toString(), String.valueOf(tar.toFile().lastModified()));
        return ensure("debian-" + system.variant(), inputs, image -> {
            try (InputStream in = Files.newInputStream(tar)) {
                docker.createImageCmd(image, in).exec();
            }
        });
    }

    /// Debian with the package's files. `dpkg --configure muster` completes the installation.
    static String unpacked(DebianRootFs system) {
        return derived(
                "unpacked-" + system.variant(),
                debian(system),
                "RUN dpkg --unpack /tmp/muster_*.deb && rm /tmp/muster_*.deb",
                Packed.once().debian());
    }

    /// Debian with the package installed.
    static String installed(DebianRootFs system) {
        return derived("installed-" + system.variant(), unpacked(system), "RUN dpkg --configure muster");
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

    /// Another image plus Dockerfile instructions, which find the given files in `/tmp`.
    static String derived(String kind, String parent, String instructions, Path... files) {
        String dockerfile = "FROM " + parent + (files.length == 0 ? "\n" : "\nCOPY files/* /tmp/\n") + instructions;
        return ensure(kind, Fingerprint.of(dockerfile, Fingerprint.ofFiles(files)), image -> {
            ImageFromDockerfile build = new ImageFromDockerfile(image, false)
                    .withFileFromString("Dockerfile", dockerfile)
                    .withBuildImageCmdModifier(
                            command -> command.withForcerm(true).withNetworkMode("none"));
            for (Path file : files) {
                build.withFileFromPath("files/" + file.getFileName(), file);
            }
            build.get();
        });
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
