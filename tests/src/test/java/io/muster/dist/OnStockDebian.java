package io.muster.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/// A suite whose tests each get one freshly booted Debian machine without Muster.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnStockDebian {
    private static final String DEBIAN = "muster-package-debian";
    private static final String MACHINE = "muster-package-machine";

    Path directory;
    DockerEngine docker;
    Container machine;

    @BeforeAll
    void prepare() throws IOException {
        // socket paths are limited in length, so not below the build directory
        directory = Files.createTempDirectory("muster-docker-");
        docker = DockerEngine.start(directory);
        docker.run("import", DebianRootFs.SERVER.tar().toString(), DEBIAN);
    }

    @AfterAll
    void removeAll() {
        if (docker != null) {
            docker.attempt(List.of("image", "rm", "--force", DEBIAN));
            docker.close();
        }
        Command.run(Path.of("/"), "rm", "-rf", "--one-file-system", directory.toString());
    }

    @BeforeEach
    void boot() {
        remove();
        List<String> line = new ArrayList<>(List.of("run", "--detach", "--name", MACHINE, "--hostname", "packaged"));
        line.addAll(SystemdMachines.SYSTEMD);
        line.addAll(List.of(DEBIAN, "/lib/systemd/systemd"));
        docker.run(line.toArray(String[]::new));
        machine = new Container(docker, MACHINE);
        awaitBoot();
    }

    @AfterEach
    void remove() {
        docker.attempt(List.of("rm", "--force", "--volumes", MACHINE));
    }

    void reboot() {
        docker.run("restart", "-t", "120", MACHINE);
        awaitBoot();
    }

    private void awaitBoot() {
        machine.await("systemctl is-system-running", state -> state.matches("running|degraded"));
    }

    void copy(Path file, String target) {
        docker.run("cp", file.toString(), MACHINE + ":" + target);
    }

    /// Downloads a Debian package without installing it; skips the test where that is impossible.
    Path download(String name) throws IOException {
        Path apt = Tool.require("apt-get", "apt");
        Path folder = Files.createDirectories(directory.resolve(name));
        Command loaded = Command.run(folder, apt.toString(), "download", name);
        if (loaded.exitCode() != 0) {
            throw Tool.leaveOut("left out: apt-get cannot download " + name + ": " + loaded.errors());
        }
        return Packed.only(folder, ".deb");
    }
}
