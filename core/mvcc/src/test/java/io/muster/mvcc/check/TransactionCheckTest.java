package io.muster.mvcc.check;

import static io.muster.mvcc.check.WrittenHistory.parse;
import static io.muster.mvcc.check.WrittenHistory.response;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.HashKVResponse;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import io.muster.mvcc.api.V3Error;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionCheckTest {
    private static final String FIRST =
            "count: 1 kvs { key: 'a' value: '1' create_revision: 2 mod_revision: 2 version: 1 }";
    private static final Message PUT = parse(PutRequest.newBuilder(), "key: 'a' value: '3'");
    private static final Message DELETE = parse(DeleteRangeRequest.newBuilder(), "key: 'a'");

    private final WrittenHistory history = new WrittenHistory().write(1, "a=1").write(5, "a=2", "b=2");

    @Test
    void anOldValueMayBeReadConcurrentlyOrSerializably() {
        history.call(4, 9, read(""), found(2, FIRST))
                .call(8, 9, read("serializable: true"), found(2, FIRST))
                .call(8, 9, read("revision: 2"), found(3, FIRST))
                .assertViolations();
    }

    @Test
    void aStaleReadIsFound() {
        history.call(6, 7, read(""), found(2, FIRST)).assertViolations("a response is stale");
    }

    @Test
    void anOldValueUnderANewRevisionIsFound() {
        history.call(6, 7, read(""), found(3, FIRST)).assertViolations("a response does not fit its revision");
    }

    @Test
    void aWronglyFailedComparisonIsFound() {
        Message txn = parse(
                TxnRequest.newBuilder(),
                "compare { key: 'a' target: MOD mod_revision: 3 } success { request_put { key: 'a' } }");
        history.call(4, 7, txn, response(TxnResponse.newBuilder(), 2, "")).assertViolations();
        history.call(4, 7, txn, response(TxnResponse.newBuilder(), 3, ""))
                .assertViolations("a response does not fit its revision");
    }

    @Test
    void aLostWriteIsFound() {
        history.call(4, 7, PUT, response(PutResponse.newBuilder(), 3, ""))
                .assertViolations("two writes have one revision", "an acknowledged write is lost");
    }

    @Test
    void halfATransactionIsFound() {
        history.revision("a=3")
                .unanswered(
                        6,
                        parse(
                                TxnRequest.newBuilder(),
                                "success { request_put { key: 'a' value: '3' } } success { request_delete_range { key: 'b' } }"))
                .assertViolations("no request explains a revision");
    }

    @Test
    void anUnansweredWriteHappensAtMostOnce() {
        history.unanswered(6, PUT).assertViolations();
        history.revision("a=3").assertViolations();
        history.revision("a=3").assertViolations("a request was applied twice");
    }

    @Test
    void aWriteCannotPrecedeItsRequest() {
        history.revision("a=3").write(6, "c=4").unanswered(7, PUT).assertViolations("no request explains a revision");
    }

    @Test
    void aRejectedWriteMustHaveNoEffect() {
        history.revision("a=3")
                .rejected(6, PUT, V3Error.KEY_NOT_FOUND)
                .assertViolations("a rejection has no reason", "no request explains a revision");
    }

    @Test
    void unansweredDeletesAreMatchedInAnyOrder() {
        history.unanswered(6, parse(DeleteRangeRequest.newBuilder(), "key: 'a' range_end: 'b'"))
                .unanswered(6, DELETE)
                .revision("-a")
                .write(7, "aa=3")
                .revision("-aa")
                .assertViolations();
        history.write(8, "a=4").revision("-a").assertViolations("a request was applied twice");
    }

    @Test
    void onlyCompactedRevisionsAreUnreadable() {
        history.compact(6, 3)
                .rejected(7, read("revision: 2"), V3Error.COMPACTED)
                .assertViolations();
        history.rejected(7, read("revision: 3"), V3Error.COMPACTED)
                .rejected(7, read("revision: 3"), V3Error.FUTURE_REVISION)
                .call(7, 8, read("revision: 2"), found(3, FIRST))
                .assertViolations(
                        "a rejection has no reason", "a rejection has no reason", "a compacted revision was read");
    }

    @Test
    void hashesOfOneRevisionAndCompactionMustBeEqual() {
        Message request = HashKVRequest.newBuilder().setRevision(3).build();
        history.call(6, 7, request, response(HashKVResponse.newBuilder(), 3, "hash: 1"))
                .call(6, 7, request, response(HashKVResponse.newBuilder(), 3, "hash: 2 compact_revision: 2"))
                .assertViolations();
        history.call(6, 7, request, response(HashKVResponse.newBuilder(), 3, "hash: 2"))
                .assertViolations("two hashes differ");
    }

    @Test
    void aSuccessorMustHaveOneOfTheStates() {
        EventLog log = history.write(6, "c=3").log();

        assertTrue(log.mayHaveHad(log.allKeysAt(2), 2));
        assertFalse(log.mayHaveHad(log.allKeysAt(2), 3));
        assertFalse(log.mayHaveHad(
                List.of(log.allKeysAt(2).getFirst(), log.allKeysAt(3).getLast()), 2));
    }

    private static Message read(String options) {
        return parse(RangeRequest.newBuilder(), "key: 'a' " + options);
    }

    private static Message found(long revision, String text) {
        return response(RangeResponse.newBuilder(), revision, text);
    }
}
