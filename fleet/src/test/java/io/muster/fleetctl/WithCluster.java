package io.muster.fleetctl;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Tests of commands on a cluster, which they reach by its API where they say nothing else.
abstract class WithCluster extends WithFiles {
    TestCluster cluster;

    @BeforeEach
    void openCluster() throws Exception {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Override
    CommandLine run(String... args) {
        return cluster.run(args);
    }
}
