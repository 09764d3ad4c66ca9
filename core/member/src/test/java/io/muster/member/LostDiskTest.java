package io.muster.member;

import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.Event;
import io.muster.keyspace.Read.Consistency;
import io.muster.keyspace.fixture.CapturedErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All members are down, and one of them comes back without its data, before anybody is there to tell it so.
class LostDiskTest {
    @TempDir
    private Path root;

    /// The last write was acknowledged by the leader and the one that loses its disk; the third had not got it yet.
    @Test
    void aLostDiskDoesNotTakeWithItWhatAnotherStillHas() throws IOException {
        try (CapturedErrors log = new CapturedErrors();
                TestCluster cluster = TestCluster.start(root, 3)) {
            long leader = cluster.awaitLeader();
            List<Long> others =
                    cluster.ids().stream().filter(id -> id != leader).toList();
            long late = others.getFirst();
            long lost = others.getLast();
            cluster.set(late, "/a", "old");
            cluster.stop(late);
            assertInstanceOf(Event.class, cluster.set(leader, "/a", "acknowledged"));
            cluster.stop(lost);
            cluster.stop(leader);
            delete(cluster.dataDir(lost));

            cluster.startMember(lost);
            cluster.startMember(late);
            eventually(
                    "a word about the lost data, or an election",
                    () -> log.text().contains("this member has no log, but other members have one")
                            || cluster.member(late).status().leaderId() != 0);
            cluster.startMember(leader);
            cluster.awaitLeader();
            assertEquals("acknowledged", cluster.get(late, "/a", Consistency.LINEARIZABLE));

            // and it counts again
            eventually("it to count", () -> cluster.counts(lost));
            assertEquals("acknowledged", cluster.get(lost, "/a", Consistency.LOCAL));
            cluster.stop(leader);
            cluster.awaitLeader();
            assertInstanceOf(Event.class, cluster.set(lost, "/b", "1"));
        }
    }

    /// Its leader was never away, and believes that it has what it acknowledged.
    @Test
    void whoLostItsDiskGetsTheLogAgainFromTheSameLeader() throws IOException {
        try (TestCluster cluster = TestCluster.startStable(root, 3)) {
            long leader = cluster.awaitLeader();
            long lost = cluster.awaitFollower();
            cluster.set(lost, "/a", "1");
            cluster.stop(lost);
            delete(cluster.dataDir(lost));
            cluster.startMember(lost);
            eventually(
                    "its log", () -> cluster.get(lost, "/a", Consistency.LOCAL).equals("1"));
            assertEquals(leader, cluster.awaitLeader());
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
