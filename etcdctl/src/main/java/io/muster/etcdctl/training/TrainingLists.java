package io.muster.etcdctl.training;

import com.google.protobuf.ByteString;
import io.muster.grpc.client.V3Channel;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import java.util.Random;

/// One client's work with many keys at once: batches of puts, lists in pages and as a whole, and a large delete.
final class TrainingLists {
    private static final int BATCHES = 6;
    private static final int BATCH_KEYS = 100;
    private static final int LISTS = 4;
    private static final int PAGE = 250;
    private static final int LARGE_VALUE_BYTES = 200_000;

    private final V3Channel channel;
    private final String prefix;
    private final Random random;

    TrainingLists(V3Channel channel, int number) {
        this.channel = channel;
        this.prefix = TrainingClient.PREFIX + "lists/" + number + "/";
        this.random = new Random(number);
    }

    /// @throws IllegalStateException if a request fails
    void run() throws InterruptedException {
        for (int batch = 0; batch < BATCHES; batch++) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < BATCH_KEYS; i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(put(64 << random.nextInt(7))));
            }
            var _ = TrainingClient.call(channel, txn.build());
        }
        var _ = TrainingClient.call(channel, put(LARGE_VALUE_BYTES).build());
        for (int list = 0; list < LISTS; list++) {
            listInPages();
            var _ = read(all());
        }
        var _ = read(all().setCountOnly(true));
        var _ = read(all().setKeysOnly(true));
        RangeRequest.Builder all = all();
        var delete = DeleteRangeRequest.newBuilder().setKey(all.getKey()).setRangeEnd(all.getRangeEnd());
        var _ = TrainingClient.call(channel, delete.build());
    }

    // Later pages do not name the first page's revision, because another client may compact it.
    private void listInPages() throws InterruptedException {
        RangeRequest.Builder page = all().setLimit(PAGE);
        for (RangeResponse response = read(page); response.getMore(); response = read(page)) {
            page.setKey(response.getKvsList().getLast().getKey().concat(ByteString.copyFrom(new byte[1])));
        }
    }

    private RangeResponse read(RangeRequest.Builder request) throws InterruptedException {
        return (RangeResponse) TrainingClient.call(channel, request.build());
    }

    private RangeRequest.Builder all() {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }

    private PutRequest.Builder put(int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix + Integer.toHexString(random.nextInt())))
                .setValue(ByteString.copyFrom(value));
    }
}
