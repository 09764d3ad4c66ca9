package io.muster.dist;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;

/// A suite whose tests each get a network for systemd machines, which are removed afterwards.
abstract class OnSystemdMachines {
    @AutoClose
    SystemdMachines machines;

    @BeforeEach
    void createNetwork() throws IOException {
        machines = new SystemdMachines(system());
    }

    /// The system that the package is installed on.
    DebianRootFs system() {
        return DebianRootFs.SERVER;
    }
}
