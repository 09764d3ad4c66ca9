package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Keys under one prefix that are numbered in key order. Each has its own random value, which can be computed again.
///
/// @param prefix ends with `/`
record NumberedKeys(String prefix, int count, int valueBytes) {
    /// The value of `--max-txn-ops` that [#fill] needs.
    static final int MAX_BATCH = 1000;

    private static final int BATCH_BYTES = 200_000;
    private static final int FILL_CLIENTS = 8;
    private static final int FILL_ATTEMPTS = 5;
    /// Added to a number, it gives all keys the same length.
    private static final int FIRST_NUMBER = 1_000_000_000;

    ByteString key(int number) {
        return ByteString.copyFromUtf8(prefix + (FIRST_NUMBER + number));
    }

    /// A value that differs for each key and generation. [#fill] writes generation 0.
    ByteString value(int number, int generation) {
        byte[] value = new byte[valueBytes];
        new SplittableRandom((long) generation << Integer.SIZE | number).nextBytes(value);
        return UnsafeByteOperations.unsafeWrap(value);
    }

    PutRequest.Builder put(int number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(value(number, 0));
    }

    RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(count));
    }

    /// The size of transactions that fill quickly.
    int batch() {
        return Math.clamp(BATCH_BYTES / Math.max(1, valueBytes), 1, MAX_BATCH);
    }

    /// Writes every key, in transactions from several clients.
    ///
    /// @param lease 0 for none
    /// @return the number of transactions that failed and were repeated
    /// @throws IllegalStateException if one keeps failing
    long fill(String url, int batch, long lease) throws IOException {
        AtomicInteger sent = new AtomicInteger();
        class Filler implements Load.Client {
            private @Nullable TxnRequest pending;
            private int attempts;

            @Override
            public @Nullable Message next() {
                if (pending == null) {
                    int from = sent.getAndAdd(batch);
                    pending = from < count ? puts(from, Math.min(count, from + batch), lease) : null;
                    attempts = 0;
                }
                if (++attempts > FILL_ATTEMPTS) {
                    throw new IllegalStateException("a write to " + prefix + " failed " + FILL_ATTEMPTS + " times");
                }
                return pending;
            }

            @Override
            public boolean accepts(ByteBuffer response) {
                pending = null;
                return true;
            }
        }
        return Load.run(url, FILL_CLIENTS, () -> new Filler(), () -> true).failed();
    }

    private TxnRequest puts(int from, int to, long lease) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int number = from; number < to; number++) {
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(number).setLease(lease)));
        }
        return txn.build();
    }
}
