package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.keyspace.Command;
import io.muster.keyspace.Event;
import io.muster.keyspace.Key;
import io.muster.keyspace.Outcome;
import io.muster.keyspace.server.simulation.Move.Kind;
import io.muster.member.MemberProbe;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member without its history's first batch keeps its leader in office while one frame takes several election
/// timeouts to arrive.
class NarrowQuorumTest {
    private static final int BYTES_PER_SECOND = 20_000;
    private static final String LARGE = "x".repeat(4 * BYTES_PER_SECOND);

    private final Story story = new Story();
    private final World world = new World(1, 3, story);
    private final Operator operator = new Operator(world);
    private int writes;

    /// @param snapshotCount decides whether the member gets a snapshot or the log
    @ParameterizedTest
    @ValueSource(ints = {20, 10_000})
    void aMemberUnderRepair(int snapshotCount) {
        world.useSizes(MemberSizes.ofProduction(snapshotCount));
        world.members().forEach(SimulatedMember::start);
        fill();
        SimulatedMember leader = leader();
        SimulatedMember damaged = member(leader.id() % 3 + 1);
        damaged.kill();
        operator.perform(Move.of(0, Kind.ROT_V3, (int) damaged.id(), 3), damaged);
        assertTrue(damaged.data().isSpoiled());
        narrow();
        damaged.start();
        await(() -> damaged.isRunning() && damaged.data().isBeingRepaired());
        leader.kill();

        assertNextLeaderCommits();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 10_000})
    void aMemberThatIsConfirmedAsNew(int snapshotCount) {
        world.useSizes(MemberSizes.ofProduction(snapshotCount));
        member(1).start();
        member(2).start();
        fill();
        member(2).kill();
        pass(3_000);
        narrow();
        member(3).start();
        pass(4_000);
        operator.perform(Move.of(0, Kind.CONFIRM_NEW, 1, 3), member(1));

        assertNextLeaderCommits();
    }

    @Test
    void theMembersOfANewCluster() {
        world.useSizes(MemberSizes.ofProduction(10_000));
        narrow();
        world.members().forEach(SimulatedMember::start);
        await(() -> world.leader().isPresent());
        assertFalse(leader().data().record().isBound());
        var _ = write(LARGE);
        var _ = write(LARGE);

        assertNextLeaderCommits();
    }

    private void fill() {
        pass(5_000);
        for (int i = 0; i < 100; i++) {
            if (i < 4) {
                world.v3().call(leader(), Move.of(0, Kind.CALL, (int) leader().id(), i + 1));
            }
            await(write(i == 0 ? LARGE : "small")::isDone);
        }
        pass(1_000);
    }

    private void assertNextLeaderCommits() {
        await(() -> world.leader().isPresent());
        SimulatedMember leader = leader();
        int term = MemberProbe.logOf(leader.member()).term();
        for (int i = 0; i < 200; i++) {
            pass(100);
            assertTrue(leader.isLeader(), this::story);
        }
        CompletableFuture<Outcome> outcome = write("last");
        await(outcome::isDone);
        assertInstanceOf(Event.class, outcome.join());
        assertEquals(term, MemberProbe.logOf(leader.member()).term());
    }

    private CompletableFuture<Outcome> write(String value) {
        Key key = Key.of("/" + ++writes);
        return MemberProbe.keyspaceOf(leader().member())
                .submit(new Command.Set(key, false, writes + value, null, false));
    }

    private void narrow() {
        world.members().forEach(member -> world.network().throttle(member.id(), BYTES_PER_SECOND));
    }

    private void await(BooleanSupplier condition) {
        for (int i = 0; i < 30_000 && !condition.getAsBoolean(); i++) {
            pass(1);
        }
        assertTrue(condition.getAsBoolean(), this::story);
    }

    private void pass(int millis) {
        world.runUntil(world.timeline().nanos() + TimeUnit.MILLISECONDS.toNanos(millis));
        world.check();
    }

    private SimulatedMember leader() {
        return world.leader().orElseThrow();
    }

    private SimulatedMember member(long id) {
        return Objects.requireNonNull(world.member(id));
    }

    private String story() {
        return String.join("\n", story.lines());
    }
}
