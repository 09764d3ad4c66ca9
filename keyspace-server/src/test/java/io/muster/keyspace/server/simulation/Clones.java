package io.muster.keyspace.server.simulation;

import io.muster.consensus.Promise;
import io.muster.keyspace.membership.MemberInfo;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Copies of members' disks that run at other addresses until the end, and the check that none takes part in
/// its original's place. The copy of member N runs on machine 100 + N, which other faults can name.
final class Clones {
    private static final int FIRST_MACHINE = 100;

    private final World world;
    private final Map<Long, UncheckedMachine> running = new HashMap<>();

    Clones(World world) {
        this.world = world;
    }

    static int machineOf(int member) {
        return FIRST_MACHINE + member;
    }

    /// Copies a disk as it is now, and starts the copy in place of an earlier one.
    void start(Move move) {
        SimulatedMember original = world.member(move.number(0));
        // Without a log, it is a second new member rather than a copy.
        if (original == null || !original.hasLog() || original.data().isSpoiled()) {
            return;
        }
        world.tell(move.text());
        long machine = machineOf(move.number(0));
        boolean image = move.number(1) == 1;
        UncheckedMachine copy = UncheckedMachine.withCopy(world, machine, original.data(), image);
        UncheckedMachine earlier = running.put(machine, copy);
        if (earlier != null) {
            earlier.kill();
        }
        MemberInfo urls = World.info(move.number(2) == 1 ? machine : original.id());
        MemberInfo self = new MemberInfo(original.id(), urls.name(), urls.peerUrls(), urls.clientUrls());
        // An image runs on another host, and copied files on the same one.
        copy.start(original.settings(self, false), image ? machine : original.id());
    }

    /// Checks a frame that one machine has accepted from another.
    void check(long from, long to, ByteBuffer frame) {
        if (!running.containsKey(from) && !running.containsKey(to)) {
            return;
        }
        String what =
                switch (Promise.in(frame)) {
                    case Promise.Voted _ -> "a vote";
                    case Promise.Appended _ -> "an acknowledgement";
                    case null -> "a frame of kind " + frame.get(0);
                };
        world.found(name(to) + " takes " + what + " from " + name(from));
    }

    private String name(long machine) {
        return running.containsKey(machine) ? "the copy of member " + (machine - FIRST_MACHINE) : "member " + machine;
    }
}
