package io.muster.member;

import static io.muster.member.TestCluster.await;
import static io.muster.member.TestCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Read.Consistency;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What has a time to live goes when that is over, whatever clocks were set to.
@Tag("integration")
class WrongClockTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path root;

    private TestCluster cluster;

    @BeforeEach
    void start() {
        cluster = TestCluster.start(root, 3);
        cluster.awaitLeader();
        cluster.ids().forEach(cluster::stop);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /// As virtual machines do that boot with the local time for UTC, until NTP has an answer.
    @Test
    void membersThatBootAheadHoldUpNothingOnceTheirClocksAreRight() {
        boot(HOUR);
        cluster.set(cluster.awaitLeader(), "/a", "1");
        setClocks(Duration.ZERO);
        aLockGoesInTime();
    }

    /// The others wait for it before they set the log's clock: it may be of a build that cannot read how.
    @Test
    void aMemberThatIsDownHoldsUpNothing() {
        setClocks(HOUR);
        cluster.ids().stream().limit(2).forEach(cluster::startMember);
        cluster.set(cluster.awaitLeader(), "/a", "1");
        setClocks(Duration.ZERO);
        aLockGoesInTime();
    }

    @Test
    void membersThatBootBehindLoseNothingOnceTheirClocksAreRight() {
        boot(HOUR.negated());
        long leader = cluster.awaitLeader();
        set(leader, "/long", HOUR.dividedBy(2));
        setClocks(Duration.ZERO);
        aLockGoesInTime();
        assertEquals("x", cluster.get(leader, "/long", Consistency.LINEARIZABLE));
    }

    @Test
    void whoLeadsAfterOneWhoseClockIsAheadSetsTheLogRight() {
        boot(Duration.ZERO);
        long ahead = cluster.awaitLeader();
        cluster.stop(ahead);
        cluster.setClock(ahead, HOUR.multipliedBy(24 * 365 * 10));
        cluster.startMember(ahead);
        eventually("the member that is ahead to lead", () -> {
            long leader = cluster.awaitLeader();
            if (leader != ahead) {
                cluster.stop(leader);
                cluster.startMember(leader);
            }
            return leader == ahead;
        });
        cluster.set(ahead, "/a", "1");
        cluster.stop(ahead);
        aLockGoesInTime();
    }

    private void boot(Duration error) {
        setClocks(error);
        cluster.ids().forEach(cluster::startMember);
    }

    private void setClocks(Duration error) {
        cluster.ids().forEach(id -> cluster.setClock(id, error));
    }

    private void aLockGoesInTime() {
        long leader = cluster.awaitLeader();
        Event set = set(leader, "/lock", Duration.ofSeconds(1));
        assertEquals(1, set.node().ttlSeconds());
        eventually("the lock to go", () -> cluster.get(leader, "/lock", Consistency.LINEARIZABLE)
                .isEmpty());
    }

    private Event set(long member, String key, Duration ttl) {
        return assertInstanceOf(
                Event.class,
                await(cluster.keyspace(member).submit(new Command.Set(Key.of(key), false, "x", ttl, false))));
    }
}
