package io.muster.offline.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EtcdRequestTest {
    /// A transaction has the field number of a v2 request's `prevValue`.
    @Test
    void aV3TransactionIsNotDecodedAsText() throws IOException {
        byte[] transaction = new byte[4 << 20];
        new Random(1).nextBytes(transaction);
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream envelope = CodedOutputStream.newInstance(bytes);
        envelope.writeByteArray(6, transaction);
        envelope.writeByteArray(100, new byte[0]);
        envelope.flush();
        ByteString entry = ByteString.copyFrom(bytes.toByteString().toByteArray());
        var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();

        assertEquals(Optional.empty(), EtcdRequest.parse(entry));

        long allocated = thread.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < transaction.length, allocated + " bytes allocated");
    }
}
