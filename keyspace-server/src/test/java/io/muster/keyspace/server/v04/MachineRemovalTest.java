package io.muster.keyspace.server.v04;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.muster.consensus.MemberRole;
import io.muster.member.TestCluster;
import io.muster.member.cluster.MachineConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader removes silent and supernumerary members, as that of etcd 0.4 did.
@Tag("integration")
class MachineRemovalTest {
    @TempDir
    private Path root;

    /// If the choice depended on the leader, an old and a new leader could each remove a member.
    @ParameterizedTest
    @ValueSource(longs = {1, 4})
    void everyLeaderRemovesTheSameExcessMember(long leader) {
        try (TestCluster cluster = start(4, MachineChanges.ALL)) {
            cluster.makeLeader(leader);
            cluster.set(leader, "/_etcd/config", "{\"activeSize\":3,\"removeDelay\":600}");
            eventually("three voters", () -> voters(cluster).size() == 3);
            eventually("member 4 to learn of its removal", cluster.member(4).gone()::isDone);
            cluster.stop(4);
            assertEquals(
                    Set.of(1L, 2L, 3L), cluster.member(cluster.awaitLeader()).voters());
        }
    }

    @Test
    void aSilentMemberIsRemoved() {
        try (TestCluster cluster = start(3, MachineChanges.ALL)) {
            cluster.set(cluster.awaitLeader(), "/_etcd/config", "{\"activeSize\":3,\"removeDelay\":4}");
            long silent = cluster.awaitFollower();
            cluster.isolate(silent);
            eventually("two voters", () -> voters(cluster).size() == 2);
            assertFalse(cluster.member(cluster.awaitLeader()).voters().contains(silent));
        }
    }

    @Test
    void withoutCompatOnlyRequestedRulesApply() {
        try (TestCluster cluster = start(4, MachineChanges.REQUESTED)) {
            cluster.makeLeader(1);
            cluster.isolate(2);
            eventually("member 2 to be silent", () -> cluster.member(1).isSilent(2, Duration.ofSeconds(2)));

            cluster.set(1, "/_etcd/config", new MachineConfig(3, 2, 5).textWithRequested("{\"activeSize\":3}"));

            // The silent member would have been the first to go.
            eventually("three voters", () -> voters(cluster).size() == 3);
            assertEquals(Set.of(1L, 2L, 3L), voters(cluster));
        }
    }

    private TestCluster start(int size, MachineChanges changes) {
        TestCluster cluster = TestCluster.startStable(root, size);
        cluster.ids().forEach(id -> MachineRemoval.begin(cluster.member(id), changes));
        return cluster;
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
