package io.muster.bench.v3;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.PutResponse;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The keys of a benchmark in one cluster, and the clients that use them. Values are random, and keys are numbered in
/// no key order. For one thread at a time.
public final class KeySet {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("/bench/");
    private static final ByteString END = ByteString.copyFromUtf8("/bench0");
    private static final int FILL_CLIENTS = 8;
    private static final int FILL_BATCH = 100;
    private static final int FILL_RETRIES = 1000;

    private final int valueBytes;
    private final SplittableRandom random = new SplittableRandom();
    /// The latest known modification revision of each key.
    private final long[] revisions;

    public KeySet(int count, int valueBytes) {
        this.valueBytes = valueBytes;
        this.revisions = new long[count];
    }

    /// The key with a number from 0 to the count.
    public static ByteString key(int number) {
        // An odd factor permutes the integers.
        return ByteString.copyFromUtf8("/bench/" + HexFormat.of().toHexDigits(number * 0x9E3779B1));
    }

    /// The range of all keys.
    static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(PREFIX).setRangeEnd(END);
    }

    /// Writes every key once, in transactions of 100 puts.
    ///
    /// @param progress receives the number of keys written so far, after each transaction
    /// @throws IllegalStateException if a transaction keeps failing
    public void fill(String url, IntConsumer progress) throws IOException {
        AtomicInteger sent = new AtomicInteger();
        AtomicInteger written = new AtomicInteger();
        class Filler implements Load.Client {
            private int from;
            private int to;
            private int failures;

            @Override
            public @Nullable Message next() {
                if (from == to) {
                    from = sent.get();
                    to = Math.min(revisions.length, from + FILL_BATCH);
                    sent.set(to);
                    failures = 0;
                } else if (++failures > FILL_RETRIES) {
                    throw new IllegalStateException(url + " rejected a write after " + written + " keys");
                }
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int number = from; number < to; number++) {
                    txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(key(number))));
                }
                return from == to ? null : txn.build();
            }

            @Override
            public boolean accepts(ByteBuffer response) throws IOException {
                long revision = TxnResponse.parseFrom(response).getHeader().getRevision();
                progress.accept(written.addAndGet(to - from));
                while (from < to) {
                    learn(from++, revision);
                }
                return true;
            }
        }
        Load.run(url, FILL_CLIENTS, () -> new Filler(), () -> true);
    }

    /// A client that overwrites random keys.
    public Load.Client putter() {
        return new Load.Client() {
            private int number;

            @Override
            public Message next() {
                number = random.nextInt(revisions.length);
                return put(key(number));
            }

            @Override
            public boolean accepts(ByteBuffer response) throws IOException {
                learn(number, PutResponse.parseFrom(response).getHeader().getRevision());
                return true;
            }
        };
    }

    /// A client that updates random keys as Kubernetes does: it puts if the modification revision is the known one,
    /// and otherwise reads the key. Only a put counts as a success.
    public Load.Client updater() {
        return new Load.Client() {
            private int number;

            @Override
            public Message next() {
                number = random.nextInt(revisions.length);
                ByteString key = key(number);
                return TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(revisions[number]))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                        .addFailure(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setKey(key)))
                        .build();
            }

            @Override
            public boolean accepts(ByteBuffer response) throws IOException {
                TxnResponse txn = TxnResponse.parseFrom(response);
                if (txn.getSucceeded()) {
                    learn(number, txn.getHeader().getRevision());
                } else {
                    txn.getResponses(0)
                            .getResponseRange()
                            .getKvsList()
                            .forEach(kv -> learn(number, kv.getModRevision()));
                }
                return txn.getSucceeded();
            }
        };
    }

    /// A client that reads random keys linearizably. Only a found key counts as a success.
    public Load.Client reader() {
        return new Load.Client() {
            @Override
            public Message next() {
                return RangeRequest.newBuilder()
                        .setKey(key(random.nextInt(revisions.length)))
                        .build();
            }

            @Override
            public boolean accepts(ByteBuffer response) {
                return response.remaining() > valueBytes;
            }
        };
    }

    /// A client that lists all keys once as Kubernetes does: in pages, at the revision of the first page. It throws an
    /// [IllegalStateException] if a page fails, or has the wrong size or count.
    public Load.Client lister(int pageSize) {
        return new Load.Client() {
            private final RangeRequest.Builder page = range().setLimit(pageSize);
            private int remaining = revisions.length;
            private boolean waiting;

            @Override
            public @Nullable Message next() {
                if (waiting) {
                    throw new IllegalStateException("a page failed with " + remaining + " keys remaining");
                }
                waiting = remaining > 0;
                return waiting ? page.build() : null;
            }

            @Override
            public boolean accepts(ByteBuffer response) throws IOException {
                CodedInputStream input =
                        UnsafeByteOperations.unsafeWrap(response).newCodedInput();
                input.enableAliasing(true);
                RangeResponse range = RangeResponse.parseFrom(input);
                int size = range.getKvsCount();
                if (range.getCount() != remaining || size != Math.min(pageSize, remaining)) {
                    throw new IllegalStateException("a page has " + size + " keys and a count of " + range.getCount()
                            + ", but " + remaining + " keys remain");
                }
                remaining -= size;
                waiting = false;
                page.setKey(
                        ByteString.copyFromUtf8(range.getKvs(size - 1).getKey().toStringUtf8() + "\0"));
                if (page.getRevision() == 0) {
                    page.setRevision(range.getHeader().getRevision());
                }
                return true;
            }
        };
    }

    private void learn(int number, long revision) {
        revisions[number] = Math.max(revisions[number], revision);
    }

    private PutRequest put(ByteString key) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(UnsafeByteOperations.unsafeWrap(value))
                .build();
    }
}
