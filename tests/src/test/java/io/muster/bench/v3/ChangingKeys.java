package io.muster.bench.v3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.CompactionResponse;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.SplittableRandom;

/// Keys in a member that are overwritten, deleted and created again at random, and a model of their state.
final class ChangingKeys implements AutoCloseable {
    /// The most keys that are deleted at any time.
    static final int MAX_DELETED = 100;

    private static final int DELETED = -1;

    private final NumberedKeys keys;
    private final V3Channel channel;
    private final SplittableRandom random = new SplittableRandom(1);
    private final int[] generations;
    private final Queue<Integer> deleted = new ArrayDeque<>();
    private int generation;
    private long revision;

    /// The keys at one revision. It checks those of a response in their order.
    final class State {
        private final int[] expected = generations.clone();
        private final long at = revision;
        private int next;

        long revision() {
            return at;
        }

        /// The number of keys that exist below this one.
        long countBelow(int end) {
            return Arrays.stream(expected, 0, end)
                    .filter(each -> each != DELETED)
                    .count();
        }

        void check(KeyValue found) {
            while (expected[next] == DELETED) {
                next++;
            }
            String key = keys.key(next).toStringUtf8();
            assertEquals(key, found.getKey().toStringUtf8());
            assertEquals(keys.value(next, expected[next]), found.getValue(), key);
            assertTrue(found.getModRevision() <= at, key);
            next++;
        }
    }

    ChangingKeys(String url, NumberedKeys keys) throws IOException {
        this.keys = keys;
        this.generations = new int[keys.count()];
        assertEquals(0, keys.fill(url, keys.batch(), 0), "failed writes");
        this.channel = V3Channel.plain(url, Calls.LIMIT);
        for (int i = 0; i < MAX_DELETED; i++) {
            change();
        }
    }

    State state() {
        return new State();
    }

    /// Overwrites a key, deletes another, and creates one again that was deleted earlier.
    void change() {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        int[] chosen = random.ints(0, keys.count())
                .filter(number -> generations[number] != DELETED)
                .distinct()
                .limit(2)
                .toArray();
        generation++;
        txn.addSuccess(put(chosen[0]));
        if (deleted.size() == MAX_DELETED) {
            txn.addSuccess(put(deleted.remove()));
        }
        txn.addSuccess(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(keys.key(chosen[1]))));
        generations[chosen[1]] = DELETED;
        deleted.add(chosen[1]);
        revision = call(txn.build(), TxnResponse.class).getHeader().getRevision();
    }

    /// Removes all earlier versions from the disk.
    void compact() {
        call(
                CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build(),
                CompactionResponse.class);
    }

    @Override
    public void close() {
        channel.close();
    }

    private RequestOp put(int number) {
        generations[number] = generation;
        return RequestOp.newBuilder()
                .setRequestPut(keys.put(number).setValue(keys.value(number, generation)))
                .build();
    }

    private <T extends Message> T call(Message request, Class<T> type) {
        V3Channel.Reply reply = channel.call(request).join();
        if (reply instanceof V3Channel.Reply.Response(Message response)) {
            return type.cast(response);
        }
        throw new AssertionError(request.getClass().getSimpleName() + " failed: " + reply);
    }
}
