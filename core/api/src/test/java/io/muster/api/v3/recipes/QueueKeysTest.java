package io.muster.api.v3.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueKeysTest {
    // The transaction runs on the thread that applies all writes. Permissions are checked for both branches.
    @Test
    void aNewContenderDoesNotReadTheQueueInItsTransaction() {
        TxnRequest enqueue = QueueKeys.enqueue(ByteString.copyFromUtf8("job"), 1, ByteString.EMPTY, false);

        assertEquals(0, rangeReads(enqueue.getSuccessList()));
        assertEquals(1, rangeReads(enqueue.getFailureList()));
    }

    private static long rangeReads(List<RequestOp> operations) {
        return operations.stream()
                .filter(operation -> !operation.getRequestRange().getRangeEnd().isEmpty())
                .count();
    }
}
