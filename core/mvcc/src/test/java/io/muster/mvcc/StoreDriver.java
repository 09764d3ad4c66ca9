package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.ok;

import com.google.protobuf.Message;
import io.muster.grpc.log.Identity;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.mvcc.api.ResponseMemory;
import io.muster.mvcc.api.Result;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Applies requests to a store as consecutive log entries.
final class StoreDriver {
    static final long MEMBER = 7;

    final MvccStore store;
    long quota;

    StoreDriver(MvccStore store) {
        this.store = store;
    }

    Applied entry(Message.Builder... requests) {
        return store.apply(
                store.appliedIndex() + 1,
                Instant.EPOCH,
                Arrays.stream(requests)
                        .map(request -> KvRequests.command(request)
                                .setQuotaBytes(quota)
                                .setMemberId(MEMBER)
                                .build())
                        .toList());
    }

    Result<Message> attempt(Message.Builder request) {
        return entry(request).results().getFirst();
    }

    void apply(Message.Builder... requests) {
        entry(requests).results().forEach(KvRequests::ok);
    }

    /// Puts keys from `prefix00000` on, in one revision.
    void fill(String prefix, int count, String value) {
        Message.Builder[] puts = new Message.Builder[count];
        Arrays.setAll(
                puts, i -> KvRequests.put(prefix + String.valueOf(100_000 + i).substring(1), value));
        apply(KvRequests.txn(puts));
    }

    <T> T read(Function<MvccView, T> query) {
        try (MvccView view = store.view()) {
            return query.apply(view);
        }
    }

    Result<RangeResponse> range(RangeRequest.Builder request, ResponseMemory memory) {
        return read(view -> view.range(request.build(), Identity.getDefaultInstance(), memory));
    }

    RangeResponse get(RangeRequest.Builder request) {
        return ok(range(request, ResponseMemory.UNLIMITED));
    }

    List<String> keys(RangeRequest.Builder request) {
        return get(request).getKvsList().stream()
                .map(kv -> kv.getKey().toStringUtf8())
                .toList();
    }

    long revision() {
        return store.state().revision();
    }

    /// Returns the number of steps.
    int purge() {
        int steps = 1;
        while (store.purge()) {
            steps++;
        }
        return steps;
    }
}
