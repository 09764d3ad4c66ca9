package io.muster.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/// A suite with systemd machines, behind an engine of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnSystemdMachines {
    private Path directory;
    DockerEngine docker;
    SystemdMachines machines;

    @BeforeAll
    void prepare() throws IOException {
        // sockets have short names, so not below the build directory
        directory = Files.createTempDirectory("muster-docker-");
        docker = DockerEngine.start(directory);
        machines = SystemdMachines.prepare(docker, directory, system());
    }

    /// The system that the package is installed on.
    DebianRootFs system() {
        return DebianRootFs.SERVER;
    }

    @AfterAll
    void removeAll() {
        if (machines != null) {
            machines.close();
        }
        if (docker != null) {
            docker.close();
        }
        Command.run(Path.of("/"), "rm", "-rf", "--one-file-system", directory.toString());
    }
}
