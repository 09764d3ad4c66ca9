package io.muster.keyspace.server.v04;

import static io.muster.keyspace.server.raft.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.keyspace.server.raft.TestCluster;
import io.muster.keyspace.server.raft.engine.MemberRole;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader removes silent and supernumerary members, as that of etcd 0.4 did.
@Tag("integration")
class MachineRemovalTest {
    @TempDir
    private Path root;

    @Test
    void aSilentMemberIsRemovedAndSoAreThoseTooMany() {
        try (TestCluster cluster = TestCluster.start(root, 4)) {
            for (long id : cluster.ids()) {
                MachineRemoval.begin(cluster.member(id));
            }
            long leader = cluster.awaitLeader();
            assertEquals(4, cluster.member(leader).voters().size());
            cluster.set(leader, "/_etcd/config", "{\"activeSize\":3,\"removeDelay\":2}");
            eventually("three", () -> voters(cluster).size() == 3);
            for (long id : cluster.ids()) {
                if (!voters(cluster).contains(id)) {
                    eventually("the word", () -> cluster.member(id).gone().isDone());
                    cluster.stop(id);
                }
            }
            long silent = cluster.awaitFollower();
            cluster.isolate(silent);
            eventually("two", () -> voters(cluster).size() == 2);
            assertFalse(voters(cluster).contains(silent));
        }
    }

    /// The voters as the leader knows them; none while there is no leader.
    private static Set<Long> voters(TestCluster cluster) {
        return cluster.reachable().stream()
                .filter(id -> cluster.member(id).status().role() == MemberRole.LEADER)
                .findFirst()
                .map(id -> cluster.member(id).voters())
                .orElse(Set.of());
    }
}
