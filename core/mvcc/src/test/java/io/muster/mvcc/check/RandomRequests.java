package io.muster.mvcc.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.muster.grpc.v3.CompactionRequest;
import io.muster.grpc.v3.Compare;
import io.muster.grpc.v3.DeleteRangeRequest;
import io.muster.grpc.v3.HashKVRequest;
import io.muster.grpc.v3.KeyValue;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.PutRequest;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;
import io.muster.grpc.v3.RequestOp;
import io.muster.grpc.v3.TxnRequest;
import io.muster.grpc.v3.WatchCreateRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Requests for few keys, so that they conflict. Comparisons, revisions and leases come from earlier responses, so that
/// both branches of transactions run. Thread-safe.
public final class RandomRequests {
    /// As `key` and `range_end`, it means all keys.
    static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    private static final List<String> KEYS = List.of("a/0", "a/1", "a/2", "a/3", "b/0", "b/1", "b/2", "b/3");
    private static final int LEASES_IN_USE = 3;
    private static final int PAST_REVISIONS = 20;

    private final long base;
    private final Map<ByteString, KeyValue> known = new HashMap<>();
    private final List<Long> leases = new ArrayList<>();
    private long revision;
    private long unique;

    /// @param base the oldest revision that may be read
    /// @param firstNumber of values and lease IDs, which must differ from inherited ones
    public RandomRequests(long base, long firstNumber) {
        this.base = base;
        this.revision = base;
        this.unique = firstNumber;
    }

    /// A linearizable read of all keys.
    public static RangeRequest readAll() {
        return RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build();
    }

    /// A watch of all events.
    public static WatchCreateRequest watchAll(long start) {
        return WatchCreateRequest.newBuilder()
                .setKey(ALL)
                .setRangeEnd(ALL)
                .setPrevKv(true)
                .setStartRevision(start)
                .build();
    }

    /// Learns from the outcome of a call.
    public synchronized void learn(ClientCall call) {
        revision = Math.max(revision, call.revision());
        if (call.response() instanceof RangeResponse range) {
            range.getKvsList().stream()
                    .filter(key -> KEYS.contains(key.getKey().toStringUtf8()))
                    .forEach(key -> known.put(key.getKey(), key));
        } else if (call.response() instanceof LeaseGrantResponse grant) {
            leases.add(grant.getID());
            if (leases.size() > LEASES_IN_USE) {
                leases.removeFirst();
            }
        }
    }

    /// A linearizable or serializable range.
    public synchronized Message read(RandomGenerator random) {
        return range(random).setSerializable(random.nextInt(4) == 0).build();
    }

    /// A range, put, delete or transaction.
    public synchronized Message keys(RandomGenerator random) {
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> read(random);
            case 4, 5 -> put(key(random), random).build();
            case 6 -> {
                RangeRequest.Builder range = span(random);
                yield DeleteRangeRequest.newBuilder()
                        .setKey(range.getKey())
                        .setRangeEnd(range.getRangeEnd())
                        .setPrevKv(random.nextBoolean())
                        .build();
            }
            default -> txn(random, shuffledKeys(random), shuffledKeys(random), 2);
        };
    }

    /// A grant, renewal or revocation, or puts with a lease. Older leases are left to expire.
    public synchronized Message lease(RandomGenerator random) {
        int choice = random.nextInt(12);
        if (leases.isEmpty() || choice < 2) {
            return LeaseGrantRequest.newBuilder()
                    .setID(++unique)
                    .setTTL(2 + random.nextInt(3))
                    .build();
        }
        long id = leases.get(random.nextInt(leases.size()));
        if (choice == 2) {
            return LeaseRevokeRequest.newBuilder().setID(id).build();
        }
        if (choice < 8) {
            return LeaseKeepAliveRequest.newBuilder().setID(id).build();
        }
        // Other requests rarely leave a shared key attached until the lease ends.
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (ByteString key : List.of(bytes("l/" + id + "/" + random.nextInt(2)), key(random))) {
            txn.addSuccessBuilder().setRequestPut(put(key, random).setLease(id));
        }
        return txn.build();
    }

    /// A compaction at or shortly before a revision, or a hash that other members are likely asked for too.
    public synchronized Message upkeep(RandomGenerator random, long limit) {
        return random.nextInt(3) == 0
                ? CompactionRequest.newBuilder()
                        .setRevision(past(random, limit))
                        .setPhysical(random.nextBoolean())
                        .build()
                : HashKVRequest.newBuilder()
                        .setRevision(Math.max(base, limit - limit % 8))
                        .build();
    }

    /// One to three watches that start now, in the past or soon.
    public static List<WatchCreateRequest> watches(RandomGenerator random, EventLog log) {
        List<WatchCreateRequest> watches = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            RangeRequest.Builder range = span(random);
            WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                    .setKey(range.getKey())
                    .setRangeEnd(random.nextInt(3) == 0 ? ALL : range.getRangeEnd())
                    .setPrevKv(random.nextBoolean())
                    .setProgressNotify(random.nextBoolean())
                    .setStartRevision(
                            random.nextInt(3) == 0 ? 0 : Math.max(log.base() + 1, before(random, log.last() + 3)));
            if (random.nextInt(4) == 0) {
                watch.addFiltersValue(random.nextInt(2));
            }
            watches.add(watch.build());
        }
        return watches;
    }

    // A branch writes each key at most once, nested transactions included.
    private TxnRequest txn(RandomGenerator random, Deque<String> forSuccess, Deque<String> forFailure, int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare(random));
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            txn.addSuccess(operation(random, forSuccess, depth));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addFailure(operation(random, forFailure, depth));
        }
        return txn.build();
    }

    private RequestOp.Builder operation(RandomGenerator random, Deque<String> unwritten, int depth) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        int choice = random.nextInt(8);
        if (choice < 2 || unwritten.isEmpty()) {
            return operation.setRequestRange(range(random));
        }
        if (choice == 2 && depth > 0) {
            return operation.setRequestTxn(txn(random, unwritten, unwritten, depth - 1));
        }
        ByteString key = bytes(unwritten.remove());
        return choice == 3
                ? operation.setRequestDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(random.nextBoolean()))
                : operation.setRequestPut(put(key, random));
    }

    private Compare.Builder compare(RandomGenerator random) {
        RangeRequest.Builder range = span(random);
        KeyValue last = known.getOrDefault(range.getKey(), KeyValue.getDefaultInstance());
        Compare.Builder compare = Compare.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        return switch (compare.getTarget()) {
            case VERSION -> compare.setVersion(last.getVersion());
            case CREATE -> compare.setCreateRevision(last.getCreateRevision());
            case MOD -> compare.setModRevision(last.getModRevision());
            case LEASE -> compare.setLease(last.getLease());
            default -> compare.setValue(last.getValue());
        };
    }

    private PutRequest.Builder put(ByteString key, RandomGenerator random) {
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(bytes("v" + ++unique))
                .setPrevKv(random.nextBoolean());
    }

    private RangeRequest.Builder range(RandomGenerator random) {
        RangeRequest.Builder range = span(random);
        return switch (random.nextInt(10)) {
            case 0 -> range.setCountOnly(true);
            case 1 -> range.setKeysOnly(true);
            case 2 -> range.setLimit(2);
            case 3 -> range.setLimit(2).setSortOrder(RangeRequest.SortOrder.DESCEND);
            case 4, 5 -> range.setRevision(past(random, revision));
            default -> range;
        };
    }

    // One key, or all from there to the end of the first or the second group.
    private static RangeRequest.Builder span(RandomGenerator random) {
        RangeRequest.Builder range = RangeRequest.newBuilder().setKey(key(random));
        boolean first = range.getKey().startsWith(bytes("a"));
        return random.nextBoolean() ? range : range.setRangeEnd(bytes(first && random.nextBoolean() ? "b" : "c"));
    }

    private long past(RandomGenerator random, long newest) {
        return Math.max(base, before(random, newest));
    }

    private static long before(RandomGenerator random, long newest) {
        return newest - random.nextInt(random.nextBoolean() ? 4 : PAST_REVISIONS);
    }

    private static Deque<String> shuffledKeys(RandomGenerator random) {
        List<String> keys = new ArrayList<>(KEYS);
        Collections.shuffle(keys, random);
        return new ArrayDeque<>(keys);
    }

    private static ByteString key(RandomGenerator random) {
        return bytes(KEYS.get(random.nextInt(KEYS.size())));
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
