package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A world that a test drives step by step. The invariants are checked as in any schedule.
record ScriptedWorld(World world) {
    private static final int LIMIT_SECONDS = 60;

    /// None of the members runs yet.
    ScriptedWorld(long seed, int size) {
        this(new World(seed, size, new Story()));
    }

    SimulatedMember member(long id) {
        return Objects.requireNonNull(world.member(id));
    }

    void start(long... ids) {
        for (long id : ids) {
            member(id).start();
        }
    }

    /// Waits for a leader.
    SimulatedMember leader() {
        await("a leader", () -> world.members().stream().anyMatch(SimulatedMember::isLeader));
        return world.members().stream()
                .filter(SimulatedMember::isLeader)
                .findFirst()
                .orElseThrow();
    }

    SimulatedMember follower() {
        long leader = leader().id();
        return world.members().stream()
                .filter(member -> member.isRunning() && member.id() != leader)
                .findFirst()
                .orElseThrow();
    }

    void makeLeader(long id) {
        var _ = leader();
        runFor(2);
        var _ = leader().member().handOver(id);
        await("member " + id + " to lead", member(id)::isLeader);
    }

    void runFor(int seconds) {
        world.runUntil(world.timeline().nanos() + TimeUnit.SECONDS.toNanos(seconds));
        world.check();
    }

    <T> T await(CompletableFuture<T> response) {
        await("a response", response::isDone);
        return response.join();
    }

    void await(String what, BooleanSupplier condition) {
        long limit = world.timeline().nanos() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (!condition.getAsBoolean()) {
            assertTrue(world.timeline().nanos() < limit, "waited in vain for " + what);
            world.runUntil(world.timeline().nanos() + TimeUnit.MILLISECONDS.toNanos(10));
            world.check();
        }
    }
}
