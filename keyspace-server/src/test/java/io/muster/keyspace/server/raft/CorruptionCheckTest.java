package io.muster.keyspace.server.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.muster.keyspace.server.raft.engine.FrameKind;
import io.muster.keyspace.server.raft.engine.Outbox;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Members that tell each other what their snapshots come to. Member 9 is of an older build.
class CorruptionCheckTest {
    private final TreeMap<Long, CorruptionCheck> members = new TreeMap<>();
    private final List<Long> stopped = new ArrayList<>();
    private final List<Long> toldOlderOnes = new ArrayList<>();

    @Test
    void whoDiffersFromMostStops() {
        found(1, 2, 3);
        take(1, 100, 7);
        take(2, 100, 8);
        assertEquals(List.of(), stopped);
        take(3, 100, 7);
        assertEquals(List.of(2L), stopped);
    }

    @Test
    void whoLagsBehindIsComparedWhenItGetsThere() {
        found(1, 2, 3);
        for (int entry = 100; entry <= 1_000; entry += 100) {
            take(1, entry, entry);
            take(3, entry, entry);
        }
        take(2, 100, 100);
        take(2, 200, 5);
        assertEquals(List.of(2L), stopped);
    }

    @Test
    void nobodyStopsWhenNobodyCanTellWhoIsWrong() {
        found(1, 2);
        take(1, 100, 7);
        take(2, 100, 8);
        found(1, 2, 3, 4);
        take(1, 100, 7);
        take(2, 100, 7);
        take(3, 100, 8);
        take(4, 100, 8);
        assertEquals(List.of(), stopped);
    }

    @Test
    void nothingIsSaidToThoseWhoDoNotUnderstand() {
        found(1, 2, 9);
        take(1, 100, 7);
        take(2, 100, 8);
        assertEquals(List.of(), toldOlderOnes);
        assertEquals(List.of(), stopped);
    }

    @Test
    void whatIsWrittenInAnotherFormatIsNotCompared() {
        found(1, 2, 3);
        CorruptionCheck first = member(1);
        for (long other = 2; other <= 3; other++) {
            ByteBuffer said =
                    ByteBuffer.allocate(13).putLong(100).put((byte) 99).putInt(8);
            first.received(other, said.flip());
        }
        take(1, 100, 7);
        assertEquals(List.of(), stopped);
    }

    private void found(long... ids) {
        members.clear();
        for (long id : ids) {
            members.put(
                    id,
                    new CorruptionCheck(id, () -> Set.copyOf(members.keySet()), new Links(id), _ -> stopped.add(id)));
        }
    }

    private CorruptionCheck member(long id) {
        CorruptionCheck member = members.get(id);
        if (member == null) {
            throw new IllegalStateException("no member " + id);
        }
        return member;
    }

    private void take(long id, long entry, int sum) {
        member(id).taken(entry, sum);
    }

    private final class Links implements Outbox {
        private final long from;

        Links(long from) {
            this.from = from;
        }

        @Override
        public boolean send(long to, ByteBuffer frame) {
            if (to == 9) {
                toldOlderOnes.add(to);
            } else {
                assertEquals(FrameKind.CHECKSUM, frame.position(4).get());
                member(to).received(from, frame);
            }
            return true;
        }

        @Override
        public boolean isConnected(long to) {
            return true;
        }

        @Override
        public boolean isUnderstood(long by) {
            return by != 9;
        }
    }
}
