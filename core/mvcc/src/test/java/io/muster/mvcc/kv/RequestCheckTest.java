package io.muster.mvcc.kv;

import static io.muster.mvcc.KvRequests.bytes;
import static io.muster.mvcc.KvRequests.command;
import static io.muster.mvcc.KvRequests.delete;
import static io.muster.mvcc.KvRequests.ops;
import static io.muster.mvcc.KvRequests.put;
import static io.muster.mvcc.KvRequests.range;
import static io.muster.mvcc.KvRequests.txn;
import static io.muster.mvcc.StoreAssertions.assertAllEqual;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.muster.grpc.log.V3Command;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.mvcc.api.V3Error;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestCheckTest {
    @Test
    void emptyKeysAreRefused() {
        assertAllEqual(
                V3Error.KEY_NOT_PROVIDED,
                Arrays.asList(
                        check(txn(put("", "v"))),
                        check(txn(range("", "z"))),
                        check(txn(delete("", "z"))),
                        check(txn().addCompare(Compare.getDefaultInstance())),
                        check(txn().addAllFailure(ops(txn(put("", "")))))));
    }

    @Test
    void ignoredFieldsMustBeEmpty() {
        assertEquals(V3Error.VALUE_PROVIDED, check(txn(put("a", "v").setIgnoreValue(true))));
        assertEquals(
                V3Error.LEASE_PROVIDED,
                check(txn(put("a", "").setIgnoreLease(true).setLease(1))));
        assertNull(check(txn(put("a", "").setIgnoreLease(true).setIgnoreValue(true))));
    }

    @Test
    void unknownEnumValuesAreRefused() {
        assertEquals(V3Error.INVALID_SORT_OPTION, check(txn(range("a", "").setSortOrderValue(3))));
        assertEquals(V3Error.INVALID_SORT_OPTION, check(txn(range("a", "").setSortTargetValue(5))));
        var compare = Compare.newBuilder().setKey(bytes("a"));
        assertTrue(String.valueOf(check(txn().addCompare(compare.setTargetValue(5))))
                .contains("target 5"));
        assertTrue(String.valueOf(check(txn().addCompare(compare.setResultValue(4))))
                .contains("result 4"));
        assertEquals(V3Error.KEY_NOT_FOUND, check(txn().addSuccess(RequestOp.getDefaultInstance())));
    }

    @Test
    void nestedTransactionsShareTheLimitOfOperations() {
        TxnRequest request =
                txn(put("a", ""), txn(put("b", ""), put("c", ""), put("d", ""))).build();
        assertNull(RequestCheck.check(request, 5));
        assertEquals(V3Error.TOO_MANY_OPS, RequestCheck.check(request, 4));
    }

    @Test
    void nestingDoesNotMultiplyTheScansOfATransaction() {
        TxnRequest.Builder five =
                txn(range("a", "z"), range("a", "z"), range("a", "z"), range("a", "z"), delete("a", "z"));
        TxnRequest.Builder request = txn(five, five, five, five).addAllFailure(ops(five, five, five, five));
        assertNull(RequestCheck.check(request.build(), 10));

        request.addCompare(Compare.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")));
        assertTrue(String.valueOf(RequestCheck.check(request.build(), 10)).contains("more than 20 have a range_end"));
    }

    @Test
    void deepestTransactionCanBeParsedFromTheLog() throws InvalidProtocolBufferException {
        TxnRequest.Builder request = txn(put("a", ""));
        for (int depth = 1; depth < RequestCheck.MAX_TXN_DEPTH; depth++) {
            request = txn(request);
        }
        assertNull(check(request));
        V3Command command = command(request).build();
        assertEquals(command, V3Command.parseFrom(command.toByteString()));
        assertTrue(String.valueOf(check(txn(request))).contains("nested more than 48"));
    }

    @Test
    void overlappingWritesAreRefused() {
        assertAllEqual(
                V3Error.DUPLICATE_KEY,
                Arrays.asList(
                        check(txn(put("a", ""), put("a", ""))),
                        check(txn(put("a", ""), delete("a", ""))),
                        check(txn(delete("a", "z"), delete("b", "c"), put("y", ""))),
                        check(txn(delete("c", "e"), delete("f", "h"), delete("a", "g"), put("g", ""))),
                        check(txn(put("a", ""), txn(txn(put("a", ""))))),
                        check(txn(put("b", ""), txn().addAllFailure(ops(delete("a", "c"))))),
                        check(txn(txn(delete("a", "c")), txn(put("b", "")))),
                        check(txn().addAllFailure(ops(txn(put("a", "")), txn(put("a", "")))))));
    }

    @Test
    void overlapsThatEtcdAllowsAreAllowed() {
        var either = txn(put("a", "")).addAllFailure(ops(put("a", "")));
        assertAllEqual(
                null,
                Arrays.asList(
                        check(either),
                        check(txn(either)),
                        check(txn(delete("a", "c"), delete("b", "d"), put("d", ""))),
                        check(txn(delete("z", "a"), put("z", ""))),
                        check(txn(delete("a", "\0"), put("b", ""))),
                        check(txn(txn(put("b", "")), txn(delete("a", "c"))))));
    }

    @Test
    void checksVeryManyOperations() {
        Message.Builder[] writes = new Message.Builder[20_000];
        Arrays.setAll(writes, i -> i % 2 == 0 ? put("k" + i, "") : delete("k" + i, ""));
        TxnRequest.Builder request = txn(writes);
        assertNull(RequestCheck.check(request.build(), Integer.MAX_VALUE));
        assertEquals(
                V3Error.DUPLICATE_KEY,
                RequestCheck.check(request.addAllSuccess(ops(put("k777", ""))).build(), Integer.MAX_VALUE));
    }

    @Test
    void writeInAnyBranchIsNotReadOnly() {
        assertTrue(
                RequestCheck.isReadOnly(txn(range("a", ""), txn(range("b", ""))).build()));
        assertFalse(RequestCheck.isReadOnly(
                txn(txn().addAllFailure(ops(delete("a", "")))).build()));
    }

    private static @Nullable V3Error check(TxnRequest.Builder request) {
        return RequestCheck.check(request.build(), 128);
    }
}
