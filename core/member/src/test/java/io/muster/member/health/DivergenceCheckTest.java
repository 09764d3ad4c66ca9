package io.muster.member.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.consensus.FrameKind;
import io.muster.consensus.Group;
import io.muster.consensus.Outbox;
import io.muster.keyspace.wire.StoreDigest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Members that exchange digests, with the default pause and a simulated clock.
class DivergenceCheckTest {
    private static final int TICKS_PER_SECOND = 20;

    private final TreeMap<Long, Peer> peers = new TreeMap<>();
    private final Set<Long> voters = new TreeSet<>();
    private final List<Long> stopped = new ArrayList<>();
    private long nanos;
    private int frames;

    @Test
    void idleMemberThatQuorumContradictsStopsAndIsRemembered() {
        start(3);
        pass(20);
        peer(2).fault = 1;

        pass(7);

        assertEquals(List.of(2L), stopped);
        pass(1_000);
        assertEquals(Set.of(2L), peer(1).check.differing());
        assertFalse(peer(1).check.isInDoubt());
        voters.remove(2L);
        peers.remove(2L);
        pass(1);
        assertEquals(Set.of(), peer(1).check.differing());
    }

    @Test
    void membersThatAreNeverAtTheSameEntryAreCompared() {
        start(3);
        peers.values().forEach(peer -> peer.entriesPerTick = 500);
        peer(1).advance(20 * DigestLog.CAPACITY);
        peer(2).advance(7);
        pass(30);
        assertEquals(List.of(), stopped);
        assertTrue(peer(3).check.confirmedIndex() > 20 * DigestLog.CAPACITY);

        peer(3).fault = 1;
        pass(7);

        assertEquals(List.of(3L), stopped);
    }

    @Test
    void twoMembersAreInDoubtUntilTheyAgreeAgain() {
        start(2);
        pass(1);
        peer(2).fault = 1;

        pass(7);

        assertEquals(List.of(), stopped);
        assertEquals(Set.of(2L), peer(1).check.differing());
        assertTrue(peer(1).check.isInDoubt());
        assertTrue(peer(2).check.isInDoubt());

        peer(2).fault = 0;
        pass(7);
        assertEquals(Set.of(), peer(1).check.differing());
        assertFalse(peer(2).check.isInDoubt());
    }

    @Test
    void returningMemberDecidesAtOnce() {
        start(3);
        peer(3).up = false;
        peer(1).fault = 1;
        pass(7);
        assertEquals(List.of(), stopped);
        assertTrue(peer(2).check.isInDoubt());

        peers.put(3L, new Peer(3));
        pass(2);

        assertEquals(List.of(1L), stopped);
        assertFalse(peer(2).check.isInDoubt());
    }

    @Test
    void laterEntriesCountAsConfirmedOnlyOnceTheLastDigestIs() {
        start(3);
        DivergenceCheck check = peer(1).check;
        pass(1);
        assertEquals(200, check.confirmedUpTo(200));

        peers.values().forEach(peer -> peer.advance(5));
        assertEquals(100, check.confirmedUpTo(200));
        assertEquals(90, check.confirmedUpTo(90));

        pass(7);
        assertEquals(200, check.confirmedUpTo(200));
    }

    @Test
    void learnerDoesNotBreakTie() {
        start(3);
        voters.remove(3L);
        peer(2).fault = 1;

        pass(20);

        assertEquals(List.of(), stopped);
        assertTrue(peer(1).check.isInDoubt());
    }

    @Test
    void snapshotChecksumsOfOlderReleasesAreIgnored() {
        start(3);
        peer(2).up = false;
        peer(3).up = false;
        for (long other = 2; other <= 3; other++) {
            ByteBuffer checksum =
                    ByteBuffer.allocate(13).putLong(100).put((byte) 3).putInt(8);
            peer(1).check.received(other, checksum.flip());
        }

        pass(7);

        assertEquals(Set.of(), peer(1).check.differing());
    }

    @Test
    void idleMembersSendOneFramePerPauseAndLink() {
        start(3);
        pass(1);
        frames = 0;

        pass(60);

        assertEquals(12 * 6, frames);
    }

    private void start(int size) {
        for (long id = 1; id <= size; id++) {
            peers.put(id, new Peer(id));
            voters.add(id);
        }
    }

    private Peer peer(long id) {
        return Objects.requireNonNull(peers.get(id));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds * TICKS_PER_SECOND; i++) {
            nanos += 1_000_000_000 / TICKS_PER_SECOND;
            peers.values().stream().filter(peer -> peer.up).forEach(Peer::tick);
        }
    }

    private final class Peer implements Outbox {
        private final long id;
        private final DigestLog digests = new DigestLog();
        private final DivergenceCheck check;
        private long index = 100;
        private int entriesPerTick;
        private long fault;
        private boolean up = true;

        Peer(long id) {
            this.id = id;
            this.check = new DivergenceCheck(
                    id,
                    StoreDigest.FORMAT,
                    digests,
                    CheckSettings.DEFAULT.comparePause(),
                    () -> new Group(peers.keySet(), voters, 0, false),
                    this,
                    () -> nanos,
                    _ -> {
                        stopped.add(id);
                        up = false;
                    });
        }

        void advance(int entries) {
            for (int i = 0; i < entries; i++) {
                index++;
                digests.record(index, 31 * index + fault);
            }
        }

        void tick() {
            advance(entriesPerTick);
            digests.record(index, 31 * index + fault);
            check.tick();
        }

        @Override
        public boolean send(long to, ByteBuffer frame) {
            frames++;
            assertEquals(FrameKind.CHECKSUM, frame.position(4).get());
            peer(to).check.received(id, frame);
            return true;
        }

        @Override
        public boolean isConnected(long to) {
            return peer(to).up;
        }

        @Override
        public int versionOf(long member) {
            return isConnected(member) ? 2 : 0;
        }
    }
}
