package io.muster.etcdctl.undelete;

import com.google.protobuf.Message;
import io.muster.backup.deletion.PastKeys;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.etcdctl.v3.GoText;
import io.muster.grpc.Code;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.TxnResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Puts back v3 keys, in transactions that require all their keys to be absent. One that is refused is split, until
/// each key has its own outcome.
public final class V3Undelete {
    // The default of --max-txn-ops, and a third of that of --max-request-bytes.
    private static final int MAX_KEYS = 128;
    private static final int MAX_BYTES = 512 << 10;

    private final V3Requests cluster;
    private final PastKeys past;
    private final LeaseCheck leases;
    private final UndeleteReport report;
    private int maxKeys = MAX_KEYS;

    public V3Undelete(V3Requests cluster, PastKeys past, LeaseCheck leases, UndeleteReport report) {
        this.cluster = cluster;
        this.past = past;
        this.leases = leases;
        this.report = report;
    }

    public void run() throws KeyspaceFailure, IOException, InterruptedException {
        for (List<KeyValue> page = past.page(null, maxKeys);
                !page.isEmpty();
                page = past.page(page.getLast().getKey(), maxKeys)) {
            List<KeyValue> batch = new ArrayList<>();
            long bytes = 0;
            for (KeyValue name : absent(page)) {
                KeyValue key = past.load(name.getKey());
                Optional<KeyOutcome> objection = leases.objection(key);
                if (objection.isPresent() || report.isDryRun()) {
                    note(key, objection.orElse(KeyOutcome.RESTORED));
                    continue;
                }
                long size = (long) key.getSerializedSize() + key.getKey().size();
                if (bytes + size > MAX_BYTES) {
                    write(batch, cluster.lostResponses());
                    batch = new ArrayList<>();
                    bytes = 0;
                }
                batch.add(key);
                bytes += size;
            }
            write(batch, cluster.lostResponses());
        }
    }

    private List<KeyValue> absent(List<KeyValue> keys) throws KeyspaceFailure, InterruptedException {
        report.requireProgress();
        TxnRequest.Builder reads = TxnRequest.newBuilder();
        keys.forEach(key -> reads.addSuccess(RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key.getKey()).setKeysOnly(true))));
        List<KeyValue> absent = new ArrayList<>();
        switch (cluster.send(reads.build())) {
            case Reply.Response(Message message) -> {
                for (int i = 0; i < keys.size(); i++) {
                    KeyValue key = keys.get(i);
                    RangeResponse now = ((TxnResponse) message).getResponses(i).getResponseRange();
                    if (now.getKvsCount() == 0) {
                        absent.add(key);
                    } else {
                        boolean same = now.getKvs(0).getModRevision() == key.getModRevision();
                        note(key, same ? KeyOutcome.UNCHANGED : KeyOutcome.EXISTS);
                    }
                }
            }
            case Reply.Failed failed when keys.size() == 1 -> note(keys.getFirst(), explain(failed));
            case Reply.Failed failed -> {
                if (V3Requests.hasTooManyOps(failed)) {
                    maxKeys = Math.min(maxKeys, keys.size() / 2);
                }
                for (List<KeyValue> half : halves(keys)) {
                    absent.addAll(absent(half));
                }
            }
        }
        return absent;
    }

    /// @param lostBefore the number of lost responses before the first attempt to write these keys
    private void write(List<KeyValue> keys, long lostBefore) throws KeyspaceFailure, InterruptedException {
        if (keys.isEmpty()) {
            return;
        }
        report.requireProgress();
        Reply reply = cluster.send(creation(keys));
        if (reply instanceof Reply.Response(TxnResponse response) && response.getSucceeded()) {
            keys.forEach(key -> note(key, KeyOutcome.RESTORED));
        } else if (keys.size() > 1) {
            for (List<KeyValue> half : halves(keys)) {
                write(half, lostBefore);
            }
        } else if (reply instanceof Reply.Failed failed) {
            note(keys.getFirst(), explain(failed));
        } else {
            boolean own = cluster.lostResponses() > lostBefore && isPresent(keys.getFirst());
            note(keys.getFirst(), own ? KeyOutcome.RESTORED : KeyOutcome.EXISTS);
        }
    }

    private boolean isPresent(KeyValue key) throws KeyspaceFailure, InterruptedException {
        return cluster
                .require(RangeRequest.newBuilder().setKey(key.getKey()).build(), RangeResponse.class)
                .getKvsList()
                .stream()
                .anyMatch(now -> now.getValue().equals(key.getValue()) && now.getLease() == key.getLease());
    }

    private void note(KeyValue key, KeyOutcome outcome) {
        report.add(3, GoText.text(key.getKey()), false, outcome);
    }

    private static TxnRequest creation(List<KeyValue> keys) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (KeyValue key : keys) {
            txn.addCompare(Compare.newBuilder()
                    .setKey(key.getKey())
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0));
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder()
                            .setKey(key.getKey())
                            .setValue(key.getValue())
                            .setLease(key.getLease())));
        }
        return txn.build();
    }

    private static KeyOutcome explain(Reply.Failed failed) {
        if (failed.code() == Code.NOT_FOUND) {
            return LeaseCheck.ENDED;
        }
        return KeyOutcome.failed(failed.text()
                + (V3Requests.isTooLarge(failed)
                        ? "; raise --max-request-bytes, because the condition that the key is absent takes room too"
                        : "; the user must be allowed to read and write the key, and to write the keys of its lease"));
    }

    private static List<List<KeyValue>> halves(List<KeyValue> keys) {
        return List.of(keys.subList(0, keys.size() / 2), keys.subList(keys.size() / 2, keys.size()));
    }
}
