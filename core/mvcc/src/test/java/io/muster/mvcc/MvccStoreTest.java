package io.muster.mvcc;

import static io.muster.grpc.v3.AlarmRequest.AlarmAction.ACTIVATE;
import static io.muster.grpc.v3.AlarmRequest.AlarmAction.DEACTIVATE;
import static io.muster.grpc.v3.AlarmRequest.AlarmAction.GET;
import static io.muster.mvcc.KvRequests.alarm;
import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.compact;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.grant;
import static io.muster.mvcc.KvRequests.ok;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.revoke;
import static io.muster.mvcc.KvRequests.txn;
import static io.muster.mvcc.StoreAssertions.assertAllEqual;
import static io.muster.mvcc.StoreAssertions.assertBelow;
import static io.muster.mvcc.StoreAssertions.assertBetween;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.AlarmMember;
import io.muster.grpc.v3.AlarmResponse;
import io.muster.grpc.v3.AlarmType;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.Event;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RangeRequest.SortOrder;
import io.muster.grpc.v3.RangeRequest.SortTarget;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.KeyRange;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.Revision;
import io.muster.mvcc.api.V3Error;
import io.muster.mvcc.backend.MemoryBackend;
import io.muster.mvcc.backend.Mutation;
import io.muster.mvcc.backend.Table;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class MvccStoreTest {
    private MemoryBackend backend = new MemoryBackend();
    private StoreDriver driver = new StoreDriver(new MvccStore(backend));

    @Test
    void hashesAreThoseOfEtcd() {
        assertEquals(1084519789, hash(0).getHash());
        assertEquals(-1, hash(0).getCompactRevision());
        driver.apply(put("a", "1"), put("b", "2"), put("a", "3"), put("c", ""), delete("b", "d"), put("b", "4"));
        assertEquals(4040809164L, Integer.toUnsignedLong(hash(0).getHash()));
        assertEquals(2069675932, hash(4).getHash());
        driver.apply(compact(6));
        assertEquals(994464440, hash(0).getHash());
        driver.purge();
        assertEquals(994464440, hash(0).getHash());
        try (MvccView view = driver.store.view()) {
            assertEquals(V3Error.COMPACTED.result(), view.hashKv(5));
            assertEquals(V3Error.FUTURE_REVISION.result(), view.hashKv(8));
        }
        driver.apply(delete("a", "z"));
        assertEquals(3463039975L, Integer.toUnsignedLong(hash(0).getHash()));
    }

    @Test
    void digestDependsOnValues() {
        var other = new StoreDriver(new MvccStore(new MemoryBackend()));
        driver.apply(put("a", "1"), put("a", "same"));
        other.apply(put("a", "2"), put("a", "same"));
        assertNotEquals(other.store.state().digest(), driver.store.state().digest());
    }

    @Test
    void sortWithoutOrderSeesOneKeyBeyondTheLimit() {
        driver.apply(put("a", "3"), put("b", "2"), put("c", "1"));
        var request = range("a", "z").setSortTarget(SortTarget.VALUE).setLimit(1);
        assertEquals(List.of("b"), driver.keys(request));
        assertEquals(List.of("c"), driver.keys(request.setSortOrder(SortOrder.ASCEND)));
        assertEquals(List.of("c", "b", "a"), driver.keys(request.setLimit(Long.MAX_VALUE)));
    }

    @Test
    void nestedComparisonsSeeTheKeysBeforeTheTransaction() {
        var valueDiffers = Compare.newBuilder()
                .setKey(bytes("a"))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.NOT_EQUAL);
        var response = (TxnResponse)
                ok(driver.attempt(txn(range("a", ""), put("a", "1"), range("a", ""), txn().addCompare(valueDiffers))));
        assertEquals(1, response.getResponses(0).getResponseRange().getHeader().getRevision());
        assertEquals(2, response.getResponses(2).getResponseRange().getHeader().getRevision());
        TxnResponse nested = response.getResponses(3).getResponseTxn();
        assertFalse(nested.getSucceeded());
        assertTrue(nested.hasHeader());
        assertEquals(0, nested.getHeader().getRevision());
    }

    @Test
    void largestKeysKeepTheirHistory() {
        String key = "\0\377".repeat(3 << 18);
        driver.apply(put(key, "1"), put(key, "2"), delete("\0", "\0"));
        var found = driver.get(range("\0", "\0").setRevision(2)).getKvsList();
        assertEquals(1, found.size());
        assertTrue(found.stream()
                .allMatch(kv -> kv.getKey().equals(bytes(key)) && kv.getValue().equals(bytes("1"))));
    }

    // etcd issue 17780
    @Test
    void revisionSurvivesACrashAtEveryStepOfACompaction() {
        driver.fill("k", 1200, "v");
        driver.apply(delete("k", "l"), compact(3));
        int hash = driver.read(MvccView::hash);
        long before = backend.diskBytes();
        int steps = 0;
        for (boolean more = true; more; steps++) {
            more = driver.store.purge();
            restart();
            assertEquals(3, driver.revision());
            assertEquals(hash, driver.read(MvccView::hash));
        }
        assertBetween(3, 20, steps);
        assertBelow(before / 2, backend.diskBytes());
        assertEquals(4, driver.entry(put("a", "")).revisions().getFirst().number());
    }

    @Test
    void purgedHistoryCountsAsGarbageUntilItIsReclaimed() {
        String value = "v".repeat(1 << 20);
        for (int i = 0; i < 40; i++) {
            driver.apply(put("k", value));
        }
        driver.apply(compact(10));
        driver.purge();
        assertEquals(0, driver.store.garbageBytes());

        driver.apply(compact(driver.revision()));
        assertEquals(0, driver.store.garbageBytes());
        driver.purge();
        restart();
        assertBetween(39 << 20, 40 << 20, driver.store.garbageBytes());

        driver.store.reclaimed(driver.store.garbageBytes());
        restart();
        assertEquals(0, driver.store.garbageBytes());
    }

    // etcd issues 18667 and 18799
    @Test
    void failedTransactionChangesNothing() {
        driver.apply(put("a", "1"), put("a", "2"), compact(3));
        int hash = driver.read(MvccView::hash);
        Applied applied = driver.entry(
                txn(put("b", ""), range("a", "").setRevision(2)),
                txn(put("b", ""), txn(range("a", "").setRevision(4))),
                txn(put("b", ""), put("c", "").setLease(9)),
                txn(delete("a", "\0"), put("a", "").setIgnoreValue(true)));
        assertEquals(
                List.of(
                        V3Error.COMPACTED.result(),
                        V3Error.FUTURE_REVISION.result(),
                        V3Error.LEASE_NOT_FOUND.result(),
                        V3Error.KEY_NOT_FOUND.result()),
                applied.results());
        assertEquals(List.of(), applied.revisions());
        restart();
        assertEquals(hash, driver.read(MvccView::hash));
        assertEquals(List.of("a"), driver.keys(range("a", "z")));
    }

    // etcd issues 18089 and 19179
    @Test
    void compactionKeepsTheDeletionAtItsRevision() {
        driver.apply(put("a", "1"), delete("a", ""), compact(3));
        driver.purge();
        restart();
        Event deletion = Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(bytes("a")).setModRevision(3))
                .build();
        assertEquals(
                List.of(new Revision(3, List.of(deletion))),
                driver.read(view -> StoredRevisions.read(view, KeyRange.single(bytes("a")), 3, true)));
    }

    // etcd issues 21681 and 22140
    @Test
    void quotaAppliesInNestedTransactionsUntilSpaceIsFreed() {
        driver.quota = 5000;
        String value = "v".repeat(3000);
        driver.apply(put("a", value));
        assertEquals(V3Error.NO_SPACE.result(), driver.attempt(txn(txn(put("b", value)))));
        restart();
        driver.quota = 5000;
        assertEquals(
                List.of(raised(StoreDriver.MEMBER, AlarmType.NOSPACE)),
                driver.store.state().alarms());
        assertAllEqual(
                V3Error.NO_SPACE.result(),
                driver.entry(put("b", ""), txn(txn(put("b", ""))), grant(1)).results());
        assertEquals(List.of("a"), driver.keys(range("a", "z")));

        var disarm = alarm(DEACTIVATE, StoreDriver.MEMBER, AlarmType.NOSPACE);
        driver.apply(txn(delete("a", "")), disarm);
        assertEquals(V3Error.NO_SPACE.result(), driver.attempt(put("b", value)), "history counts");
        driver.apply(compact(driver.revision()), disarm, put("b", value));
        assertEquals(List.of(), driver.store.state().alarms());
    }

    @Test
    void leasesCountAgainstTheQuota() {
        driver.quota = 1000;
        int granted = 0;
        while (granted < 100 && driver.attempt(grant(granted + 1L)) instanceof Result.Ok) {
            granted++;
        }
        assertBetween(5, 50, granted);
        driver.apply(revoke(1), revoke(2), alarm(DEACTIVATE, StoreDriver.MEMBER, AlarmType.NOSPACE), grant(1));
    }

    @Test
    void compactionRevisionKeepsItsHash() {
        driver.apply(put("a", "1"), put("b", "2"), put("a", "3"), delete("b", ""), compact(5));
        HashKVResponse newest = hash(0);
        driver.apply(put("a", "4"), put("b", "5"));
        assertEquals(newest.getHash(), hash(5).getHash());
        driver.purge();
        assertEquals(newest.getHash(), hash(5).getHash());
        assertEquals(5, hash(5).getHashRevision());
    }

    @Test
    void importedAlarmWithoutATypeIsNotActive() {
        AlarmMember full = raised(1, AlarmType.NOSPACE);
        MvccStore imported =
                new StoreLoader(new MemoryBackend(), -1).finish(1, List.of(raised(0, AlarmType.NONE), full));
        assertEquals(List.of(full), imported.state().alarms());
    }

    @Test
    void corruptAlarmStopsWritesButNotReads() {
        driver.apply(grant(1), put("a", "1"), alarm(ACTIVATE, 1, AlarmType.CORRUPT));
        assertAllEqual(
                V3Error.CORRUPT.result(),
                driver.entry(put("a", ""), delete("a", ""), txn(delete("a", "")), compact(2), grant(2), revoke(1))
                        .results());
        assertEquals(List.of("a"), driver.keys(range("a", "")));
        driver.apply(alarm(DEACTIVATE, 1, AlarmType.CORRUPT), put("a", ""));
    }

    @Test
    void alarmsAreListedByTypeAndDisarmedOneByOne() {
        AlarmMember full = raised(1, AlarmType.NOSPACE);
        AlarmMember corrupt = raised(2, AlarmType.CORRUPT);
        assertEquals(List.of(full), alarms(alarm(ACTIVATE, 1, AlarmType.NOSPACE)));
        assertEquals(List.of(full), alarms(alarm(ACTIVATE, 1, AlarmType.NOSPACE)));
        assertEquals(List.of(corrupt), alarms(alarm(ACTIVATE, 2, AlarmType.CORRUPT)));
        assertEquals(List.of(full, corrupt), alarms(alarm(GET, 0, AlarmType.NONE)));
        assertEquals(List.of(corrupt), alarms(alarm(GET, 0, AlarmType.CORRUPT)));
        assertEquals(List.of(), alarms(alarm(DEACTIVATE, 1, AlarmType.CORRUPT)));
        assertEquals(List.of(corrupt), alarms(alarm(DEACTIVATE, 2, AlarmType.CORRUPT)));
        assertEquals(V3Error.NO_SPACE.result(), driver.attempt(put("a", "")));
    }

    @Test
    void malformedCommandsFailWithoutAnException() {
        List<Result<Message>> results = driver.entry(
                        txn(put("a", "")).addSuccess(RequestOp.getDefaultInstance()),
                        alarm(ACTIVATE, 1, AlarmType.NONE).setAlarmValue(9),
                        alarm(GET, 1, AlarmType.NONE).setActionValue(9),
                        compact(Long.MAX_VALUE),
                        compact(Long.MIN_VALUE),
                        grant(1).clearGrant())
                .results();
        assertTrue(results.stream().allMatch(Result.Failed.class::isInstance));
        assertTrue(driver.store.apply(2, Instant.EPOCH, List.of(V3Command.getDefaultInstance())).results().stream()
                .allMatch(Result.Failed.class::isInstance));
        assertEquals(1, driver.revision());
        assertEquals(2, driver.store.appliedIndex());
    }

    @Test
    void unknownFormatIsRefused() {
        assertEquals(0, backend.unflushedWrites());
        for (byte format : new byte[] {1, 3, 7}) {
            backend.write(List.of(new Mutation(Table.META, StoredState.KEY, new byte[] {0, 0, 0, format})));
            assertTrue(String.valueOf(assertThrows(IllegalStateException.class, () -> new MvccStore(backend)))
                    .contains("has format " + format));
        }
    }

    private void restart() {
        backend = backend.reopen();
        driver = new StoreDriver(new MvccStore(backend));
    }

    private HashKVResponse hash(long revision) {
        return ok(driver.read(view -> view.hashKv(revision)));
    }

    private List<AlarmMember> alarms(Message.Builder request) {
        return ((AlarmResponse) ok(driver.attempt(request))).getAlarmsList();
    }

    private static AlarmMember raised(long member, AlarmType type) {
        return AlarmMember.newBuilder().setMemberID(member).setAlarm(type).build();
    }
}
