package io.muster.mvcc;

import static io.muster.mvcc.KvRequests.bytes;

import com.google.protobuf.Message;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.TxnRequest;
import java.util.Random;

/// Requests on a few keys that are prefixes of each other and hold the lowest and the highest byte.
record RandomRequests(Random random, NaiveStore model) {
    private static final String BYTES = "\0\1a\377";

    Message.Builder command() {
        int kind = random.nextInt(100);
        if (kind < 4) {
            return KvRequests.compact(revision());
        }
        if (kind < 10) {
            return kind < 8 ? KvRequests.grant(lease()) : KvRequests.revoke(lease());
        }
        return kind < 40 ? txn(0) : write();
    }

    RangeRequest.Builder range() {
        RangeRequest.Builder range = KvRequests.range(key(), end())
                .setRevision(random.nextBoolean() ? revision() : 0)
                .setLimit(random.nextInt(-1, 5))
                .setKeysOnly(oneIn(4))
                .setCountOnly(oneIn(8));
        if (random.nextBoolean()) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        return range.setMinModRevision(oneIn(10) ? revision() : 0)
                .setMaxModRevision(oneIn(10) ? revision() : 0)
                .setMinCreateRevision(oneIn(10) ? revision() : 0)
                .setMaxCreateRevision(oneIn(10) ? revision() : 0);
    }

    TxnRequest.Builder txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            var op = KvRequests.ops(depth < 2 && oneIn(5) ? txn(depth + 1) : oneIn(3) ? range() : write());
            if (random.nextBoolean()) {
                txn.addAllSuccess(op);
            } else {
                txn.addAllFailure(op);
            }
        }
        return txn;
    }

    /// Mostly one that is not compacted.
    long revision() {
        return random.nextLong(Math.max(0, model.compacted) - 1, model.revision() + 2);
    }

    private Message.Builder write() {
        if (oneIn(7)) {
            return KvRequests.delete(key(), oneIn(3) ? end() : "").setPrevKv(random.nextBoolean());
        }
        PutRequest.Builder put = KvRequests.put(key(), value()).setPrevKv(random.nextBoolean());
        if (oneIn(12)) {
            put.clearValue().setIgnoreValue(true);
        }
        return oneIn(12) ? put.setIgnoreLease(true) : put.setLease(oneIn(5) ? lease() : 0);
    }

    private Compare.Builder compare() {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(bytes(key()))
                .setRangeEnd(bytes(oneIn(3) ? end() : ""))
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        return switch (oneIn(10) ? Compare.CompareTarget.VERSION : compare.getTarget()) {
            case CREATE -> compare.setCreateRevision(revision());
            case MOD -> compare.setModRevision(revision());
            case VALUE -> compare.setValue(bytes(value()));
            case LEASE -> compare.setLease(lease() - 1);
            default -> compare.setVersion(random.nextInt(3));
        };
    }

    private String key() {
        return text(random.nextInt(1, 4));
    }

    private String end() {
        return oneIn(4) ? "\0" : text(random.nextInt(4));
    }

    private String value() {
        return text(random.nextInt(3));
    }

    private long lease() {
        return random.nextInt(1, 4);
    }

    private String text(int length) {
        StringBuilder text = new StringBuilder();
        random.ints(length, 0, BYTES.length()).forEach(i -> text.append(BYTES.charAt(i)));
        return text.toString();
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }
}
