package io.muster.dist;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import io.muster.testing.Prerequisites;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/// The connection to the Docker engine that all test JVMs of a run share. `./muster test` provides the engine.
///
/// Ryuk needs an image from a registry, so it is disabled. Suites remove what they create, Testcontainers' shutdown
/// hook covers an interrupted run, and the next run removes what a killed JVM left.
final class DockerEngine {
    private static final String OWNER = "io.muster.test.pid";

    /// Marks a container, network or volume as belonging to this JVM.
    static final Map<String, String> LABELS =
            Map.of(OWNER, String.valueOf(ProcessHandle.current().pid()));

    private static @Nullable DockerClient connected;

    private DockerEngine() {}

    /// Skips the current test if there is no engine.
    static synchronized DockerClient client() {
        if (connected == null) {
            Prerequisites.require(
                    DockerClientFactory.instance().isDockerAvailable(),
                    "no Docker engine responds: start one, or run ./muster test as root");
            DockerClient docker = DockerClientFactory.instance().client();
            ForkLock.holding("leftovers", () -> removeLeftovers(docker));
            connected = docker;
        }
        return connected;
    }

    /// A container of a local image, not yet started.
    static GenericContainer<?> container(String image) {
        return new GenericContainer<>(DockerImageName.parse(image)).withLabels(LABELS);
    }

    /// The variables that point the `docker` command of a script under test at the same engine.
    static Map<String, String> environment() {
        Prerequisites.program("docker", "docker.io");
        client();
        return Map.of(
                "DOCKER_HOST",
                DockerClientFactory.instance()
                        .getTransportConfig()
                        .getDockerHost()
                        .toString());
    }

    private static void removeLeftovers(DockerClient docker) {
        List<String> labeled = List.of(OWNER);
        for (var container : docker.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labeled)
                .exec()) {
            removeIfOrphaned(container.getLabels(), () -> docker.removeContainerCmd(container.getId())
                    .withForce(true)
                    .withRemoveVolumes(true)
                    .exec());
        }
        for (var network : docker.listNetworksCmd().withFilter("label", labeled).exec()) {
            removeIfOrphaned(network.getLabels(), () -> docker.removeNetworkCmd(network.getId())
                    .exec());
        }
        for (var volume :
                docker.listVolumesCmd().withFilter("label", labeled).exec().getVolumes()) {
            removeIfOrphaned(volume.getLabels(), () -> docker.removeVolumeCmd(volume.getName())
                    .exec());
        }
    }

    private static void removeIfOrphaned(Map<String, String> labels, Runnable removal) {
        long owner = Long.parseLong(Objects.requireNonNull(labels.get(OWNER)));
        if (ProcessHandle.of(owner).isEmpty()) {
            try {
                removal.run();
            } catch (NotFoundException e) {
                System.out.println("its owner removed a leftover while exiting: " + e.getMessage());
            }
        }
    }
}
