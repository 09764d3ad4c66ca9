package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.Read;
import io.muster.member.MemberProbe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How long requests and a failover take while large values cross narrow links.
class NarrowLinksTest {
    private static final int BYTES_PER_MILLI = 20;

    private final World world = new World(1, 3, new Story());
    private int writes;

    @BeforeEach
    void start() {
        world.members().forEach(SimulatedMember::start);
        pass(5_000);
        world.members().forEach(member -> world.network().throttle(member.id(), BYTES_PER_MILLI * 1_000));
    }

    @Test
    void eachWriteTakesOneTransferPerLink() {
        int term = term();
        assertSucceedsWithin(3_200, write(leader(), 3_000));
        assertSucceedsWithin(6_300, write(followers().getFirst(), 3_000));
        assertEquals(term, term());
    }

    /// The response to that heartbeat must not be taken for a sign that the entry is lost.
    @Test
    void anEntryThatFollowsAHeartbeatIsSentOnce() {
        // With this latency, a heartbeat is always in flight.
        followers().forEach(member -> world.network().delay(member.id(), leader().id(), nanos(150)));
        pass(1_000);
        assertSucceedsWithin(3_400, write(leader(), 3_000));
        assertSucceedsWithin(700, write(leader(), 0));
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 50", "true, 200, 50", "false, 0, 50", "true, 0, 160"})
    void overlappingWritesDoNotWaitForEachOtherOnDistantLinks(boolean atLeader, int size, int roundTrip) {
        for (SimulatedMember from : world.members()) {
            world.network().throttle(from.id(), 1 << 30);
            world.members().forEach(to -> world.network().delay(from.id(), to.id(), nanos(roundTrip / 2)));
        }
        SimulatedMember member = atLeader ? leader() : followers().getFirst();
        // The members forget the short round trips of the start.
        for (int i = 0; i < 25; i++) {
            assertSucceedsWithin(4 * roundTrip, write(member, 0));
            pass(1_000);
        }
        List<CompletableFuture<Long>> latencies = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            long start = world.timeline().nanos();
            latencies.add(write(member, size).thenApply(outcome -> {
                assertInstanceOf(Event.class, outcome);
                return world.timeline().nanos() - start;
            }));
            pass(7);
        }
        pass(1_000);
        for (CompletableFuture<Long> latency : latencies) {
            long took = latency.getNow(Long.MAX_VALUE);
            assertTrue(took < nanos((atLeader ? 1 : 2) * roundTrip + 20), took + " ns");
        }
    }

    @Test
    void linearizableReadsDoNotWaitForAnEntry() {
        assertSucceedsWithin(200, write(leader(), 0));
        var _ = write(leader(), 5_000);
        for (SimulatedMember member : world.members()) {
            assertSucceedsWithin(700, read(member));
        }
    }

    @Test
    void theLeaderKeepsItsQuorumWhileAllFollowersForwardBatches() {
        int term = term();
        assertSucceedsWithin(200, write(leader(), 0));
        followers().forEach(member -> {
            var _ = write(member, 2_000);
        });
        for (SimulatedMember member : world.members()) {
            assertSucceedsWithin(600, read(member));
        }
        pass(6_000);
        assertEquals(term, term());
    }

    @Test
    void aFollowerReceivesEntriesWhileItForwardsFurtherBatches() {
        SimulatedMember follower = followers().getFirst();
        CompletableFuture<Outcome> first = write(follower, 1_500);
        CompletableFuture<Outcome> second = write(follower, 1_500);
        CompletableFuture<Outcome> third = write(follower, 1_500);
        assertSucceedsWithin(3_400, first);
        assertSucceedsWithin(1_800, second);
        assertSucceedsWithin(1_800, third);
    }

    /// The flood needs twice the request timeout, and the small write is behind all of it.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSmallWriteOvertakesAFloodAndNothingTimesOut(boolean atLeader) {
        world.members().forEach(member -> world.network().throttle(member.id(), 2_000_000));
        SimulatedMember member = atLeader ? leader() : followers().getFirst();
        int term = term();
        List<CompletableFuture<Outcome>> flood = Stream.generate(() -> write(member, 400_000 / BYTES_PER_MILLI))
                .limit(70)
                .toList();

        assertSucceedsWithin(3_000, write(member, 0));
        flood.forEach(large -> assertSucceedsWithin(3_000, large));
        assertEquals(term, term());
    }

    @Test
    void aFollowerLearnsOfACommitWhileTheNextEntryArrives() {
        CompletableFuture<Outcome> first = write(followers().getFirst(), 100);
        pass(150);
        var _ = write(leader(), 5_000);
        assertSucceedsWithin(500, first);
    }

    @Test
    void aFrozenLeaderIsReplacedAlthoughItsBytesStillArrive() {
        SimulatedMember frozen = leader();
        List<SimulatedMember> others = followers();
        var _ = write(frozen, 6_000);
        pass(1_500);
        frozen.pause(nanos(10_000));
        pass(1_500);
        assertTrue(others.stream().anyMatch(SimulatedMember::isLeader));
    }

    private void assertSucceedsWithin(int millis, CompletableFuture<Outcome> request) {
        for (int i = 0; i < millis && !request.isDone(); i++) {
            pass(1);
        }
        assertTrue(request.isDone(), "no response within " + millis + " ms");
        assertInstanceOf(Event.class, request.join());
    }

    private CompletableFuture<Outcome> write(SimulatedMember member, int transferMillis) {
        String value = ++writes + "x".repeat(transferMillis * BYTES_PER_MILLI);
        return MemberProbe.keyspaceOf(member.member()).submit(new Command.Set(Key.of("/k"), false, value, null, false));
    }

    private static CompletableFuture<Outcome> read(SimulatedMember member) {
        return MemberProbe.keyspaceOf(member.member())
                .get(new Read(Key.of("/k"), false, false, Read.Consistency.LINEARIZABLE));
    }

    private int term() {
        return MemberProbe.logOf(leader().member()).term();
    }

    private SimulatedMember leader() {
        return members().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
    }

    private List<SimulatedMember> followers() {
        return members().filter(member -> !member.isLeader()).toList();
    }

    private Stream<SimulatedMember> members() {
        return world.members().stream();
    }

    private void pass(int millis) {
        world.runUntil(world.timeline().nanos() + nanos(millis));
    }

    private static long nanos(int millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
