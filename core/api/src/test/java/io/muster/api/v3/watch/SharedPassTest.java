package io.muster.api.v3.watch;

import static io.muster.api.v3.TestClient.bytes;
import static io.muster.api.v3.watch.Watching.key;
import static io.muster.api.v3.watch.Watching.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.grpc.v3.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What lagging watches cost, in rows of the store.
class SharedPassTest {
    private static final int WATCHES = 100;
    private static final int REVISIONS = 200;
    private static final int ROWS = WATCHES * REVISIONS;

    private final ManualMember member = new ManualMember();

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void watchesThatArriveOneByOneShareTheirPasses(int startStep) {
        fill(member, "");
        member.client.put("idle", "v");
        member.readersPaused = true;
        List<Watching> streams = new ArrayList<>();
        for (int i = 0; i < WATCHES; i++) {
            streams.add(new Watching(member.client)
                    .create(range("i" + "a".repeat(i), "j").setStartRevision(2 + (long) i * startStep))
                    .skip());
            if (i % 25 == 0) {
                readOnce();
            }
        }
        streams.getFirst().stream.setReady(false);
        member.readersPaused = false;
        member.run();
        streams.getFirst().stream.setReady(true);
        member.run();

        streams.forEach(stream -> assertEquals(List.of("0@202 idle=202"), stream.received()));
        assertRowsBelow(4 * ROWS, member);
    }

    @Test
    void denseWatchesLoadEachValueOnce() {
        fill(member, "v");
        List<Watching> streams = new ArrayList<>();
        member.loopPaused = true;
        for (int i = 0; i < 20; i++) {
            streams.add(new Watching(member.client).create(range("k", "l" + i).setStartRevision(2)));
        }
        member.loopPaused = false;
        member.run();

        streams.forEach(stream -> assertEquals(ROWS, events(stream)));
        // A row, and four for the seek of its value.
        assertRowsBelow(6 * ROWS, member);
    }

    @Test
    void sparseEventsNeedNoSecondScanWithoutMemory() {
        ManualMember small = new ManualMember(1 << 20);
        fill(small, "v".repeat(100));
        List<Watching> streams = new ArrayList<>();
        small.loopPaused = true;
        for (int i = 0; i < 10; i++) {
            streams.add(new Watching(small.client)
                    .create(range("k" + i + "/", "k" + i + "0").setStartRevision(2)));
        }
        small.loopPaused = false;
        small.run();

        streams.forEach(stream -> assertEquals(REVISIONS, events(stream)));
        assertRowsBelow(4 * ROWS, small);
    }

    @Test
    void nearlySyncedWatchOvertakesALongPass() {
        fill(member, "");
        long revision = member.client.put("idle", "v");
        member.readersPaused = true;
        Watching old = new Watching(member.client).create(key("idle").setStartRevision(2));
        Watching recent = new Watching(member.client)
                .create(key("idle").setStartRevision(revision))
                .skip();
        for (int i = 0; i < 4; i++) {
            readOnce();
        }
        assertEquals(List.of("0@202 idle=202"), recent.received());
        assertEquals(List.of("0@202 created"), old.received());
    }

    @Test
    void watchesShareTheMeasuringOfALargeRevision() {
        fill(member, "");
        long revision = member.delete("k", "l");
        List<Watching> streams = new ArrayList<>();
        member.rowsRead = 0;
        member.loopPaused = true;
        for (int i = 0; i < WATCHES; i++) {
            streams.add(new Watching(member.client).create(key("k" + i + "/7").setStartRevision(revision)));
        }
        member.loopPaused = false;
        member.run();

        streams.forEach(stream -> assertEquals(1, events(stream)));
        assertRowsBelow(3 * ROWS, member);
    }

    /// Runs the readers' tasks that are due, but not those that follow from them.
    private void readOnce() {
        for (int due = member.scheduler.readers.size(); due > 0; due--) {
            member.scheduler.readers.remove().run();
        }
        member.run();
    }

    private static void fill(ManualMember member, String value) {
        for (int revision = 0; revision < REVISIONS; revision++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < WATCHES; i++) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(bytes("k" + i + "/" + revision))
                                .setValue(bytes(value))));
            }
            member.client.call(txn.build(), TxnResponse.class);
        }
    }

    private static int events(Watching watching) {
        return watching.stream.drain().stream()
                .mapToInt(WatchResponse::getEventsCount)
                .sum();
    }

    private static void assertRowsBelow(long limit, ManualMember member) {
        assertTrue(member.rowsRead < limit, member.rowsRead + " rows");
    }
}
