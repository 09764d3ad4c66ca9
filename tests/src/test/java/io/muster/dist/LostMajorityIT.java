package io.muster.dist;

import static io.muster.dist.DocumentedRecoveryIT.awaitFence;

import io.muster.common.tls.UnusableTls;
import io.muster.testing.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The members that a recovery has given up return together, and have a quorum of their own.
@Tag("chaos")
class LostMajorityIT {
    private final RunbookCluster cluster;

    LostMajorityIT(@TempDir Path directory) throws UnusableTls {
        cluster = new RunbookCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void reportsALostMajorityThatRunsBesideTheRecoveredCluster() {
        RunbookMachine m1 = cluster.machines.get(0);
        RunbookMachine m2 = cluster.machines.get(1);
        RunbookMachine m3 = cluster.machines.get(2);
        cluster.bootstrap("etcd");
        cluster.machines.forEach(RunbookMachine::kill);
        m1.type(Runbook.of("quorum-loss").command(1));
        m2.start("etcd");
        m3.start("etcd");
        cluster.v2(m2, "PUT", "/v2/keys/load/other-history?value=1", "");
        m1.start("etcd");
        cluster.write(m1);

        Eventually.await(
                "the error",
                Duration.ofMinutes(1),
                () -> m1.run("etcdctl --endpoints " + m1.clientUrl() + " doctor"),
                done -> done.exitCode() != 0 && done.output().contains("a second cluster"));
        awaitFence(m2);
        cluster.assertIntact(List.of(m1));
    }
}
