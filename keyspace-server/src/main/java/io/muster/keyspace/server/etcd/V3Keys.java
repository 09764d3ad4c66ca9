package io.muster.keyspace.server.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/// The live keys and leases of etcd's v3 store. Values stay in the file until a transaction compares them.
final class V3Keys {
    // Fields of a request in the log.
    private static final int PUT = 4;
    private static final int DELETE = 5;
    private static final int TXN = 6;
    private static final int GRANT = 8;
    private static final int REVOKE = 9;

    // Fields of an operation in a transaction.
    private static final int OP_RANGE = 1;
    private static final int OP_PUT = 2;
    private static final int OP_DELETE = 3;
    private static final int OP_TXN = 4;

    private static final int REVISION_BYTES = 17;
    private static final int BYTES_PER_KEY = 180;
    private static final int MAX_NESTING = 200;
    private static final Live ABSENT = new Live(0, 0, 0, 0, () -> ByteString.EMPTY);

    private final NavigableMap<ByteString, Live> keys = new TreeMap<>(V3Range.ORDER);
    private final Set<Long> leases = new HashSet<>();
    private final V3Auth auth;
    private long freeBytes;
    private boolean isPartial;
    private long revision = 1;

    private interface Value {
        ByteString read() throws IOException;
    }

    private record Live(long created, long modified, long version, long lease, Value value) {}

    /// A put or a delete.
    private record Write(boolean isPut, ProtoFields request) {}

    /// @param maxBytes the memory for the index; further keys are left out
    V3Keys(V3Auth auth, long maxBytes) {
        this.auth = auth;
        this.freeBytes = maxBytes;
    }

    /// Reads the history in the file, which must stay open.
    void load(BoltFile db) throws IOException {
        db.forEach("lease", item -> leases.add(new ProtoFields(item.value()).number(1)));
        db.forEach("meta", item -> {
            if (item.key().toStringUtf8().endsWith("CompactRev")) {
                revision = Math.max(revision, V3Store.number(item.value()));
            }
        });
        db.forEach("key", item -> {
            revision = Math.max(revision, V3Store.number(item.key()));
            ProtoFields stored = new ProtoFields(item.value());
            long offset = item.offset();
            int length = item.value().size();
            if (item.key().size() > REVISION_BYTES) {
                remove(List.of(stored.bytes(1)));
            } else if (stored.has(1)) {
                Value value = () -> new ProtoFields(db.read(offset, length)).bytes(5);
                add(
                        stored.bytes(1),
                        new Live(stored.number(2), stored.number(3), stored.number(4), stored.number(6), value));
            } else if (length > 0) {
                // only `snapshot restore --bump-revision` writes a revision without a key, and its value is empty
                throw new InvalidProtocolBufferException("no key");
            }
        });
    }

    int size() {
        return keys.size();
    }

    /// Whether keys were left out for lack of memory.
    boolean isPartial() {
        return isPartial;
    }

    /// Applies a request from the log, if it changes keys or leases and etcd did not reject it.
    void apply(ProtoFields request, String user) throws IOException {
        List<Write> writes = new ArrayList<>();
        if (request.has(PUT) || request.has(DELETE)) {
            Write write = new Write(request.has(PUT), request.message(request.has(PUT) ? PUT : DELETE));
            if (permits(user, write)) {
                writes.add(write);
            }
        } else if (request.has(TXN) && permits(user, request.message(TXN))) {
            choose(request.message(TXN), writes, 0);
        } else if (request.has(GRANT)) {
            leases.add(request.message(GRANT).number(2));
        } else if (request.has(REVOKE)) {
            revoke(request.message(REVOKE).number(1), user);
        }
        if (writes.stream().allMatch(this::isValid)) {
            boolean changed = false;
            for (Write write : writes) {
                changed |= write.isPut
                        ? put(write.request)
                        : remove(range(write).within(keys).keySet());
            }
            revision += changed ? 1 : 0;
        }
    }

    // All conditions, also those of nested transactions, see the state before the first write.
    private void choose(ProtoFields txn, List<Write> writes, int depth) throws IOException {
        if (depth > MAX_NESTING) {
            throw new IOException("a transaction nested more than " + MAX_NESTING + " deep");
        }
        boolean succeeds = true;
        for (ByteString compare : txn.repeated(1)) {
            succeeds &= holds(new ProtoFields(compare));
        }
        for (ByteString bytes : txn.repeated(succeeds ? 2 : 3)) {
            ProtoFields operation = new ProtoFields(bytes);
            if (operation.has(OP_TXN)) {
                choose(operation.message(OP_TXN), writes, depth + 1);
            } else if (!operation.has(OP_RANGE)) {
                writes.add(write(operation));
            }
        }
    }

    private boolean holds(ProtoFields compare) throws IOException {
        Collection<Live> found =
                V3Range.of(compare.bytes(3), compare.bytes(64)).within(keys).values();
        int target = (int) compare.number(2);
        for (Live key : found.isEmpty() ? List.of(ABSENT) : found) {
            int order =
                    switch (target) {
                        case 0 -> Long.compare(key.version, compare.number(4));
                        case 1 -> Long.compare(key.created, compare.number(5));
                        case 2 -> Long.compare(key.modified, compare.number(6));
                        case 3 -> V3Range.ORDER.compare(key.value.read(), compare.bytes(7));
                        default -> Long.compare(key.lease, compare.number(8));
                    };
            boolean holds =
                    switch ((int) compare.number(1)) {
                        case 0 -> order == 0;
                        case 1 -> order > 0;
                        case 2 -> order < 0;
                        default -> order != 0;
                    };
            // a missing key has no value to compare
            if (!holds || (target == 3 && key.version == 0)) {
                return false;
            }
        }
        return true;
    }

    // Both branches count. Like etcd 3.4, this does not look into nested transactions.
    private boolean permits(String user, ProtoFields txn) throws IOException {
        boolean permitted = true;
        for (ByteString bytes : txn.repeated(1)) {
            ProtoFields compare = new ProtoFields(bytes);
            permitted &= auth.permits(user, V3Range.of(compare.bytes(3), compare.bytes(64)), false);
        }
        for (int branch = 2; branch <= 3; branch++) {
            for (ByteString bytes : txn.repeated(branch)) {
                ProtoFields operation = new ProtoFields(bytes);
                if (operation.has(OP_RANGE)) {
                    ProtoFields read = operation.message(OP_RANGE);
                    permitted &= auth.permits(user, V3Range.of(read.bytes(1), read.bytes(2)), false);
                } else if (!operation.has(OP_TXN)) {
                    permitted &= permits(user, write(operation));
                }
            }
        }
        return permitted;
    }

    private boolean permits(String user, Write write) {
        return auth.permits(user, range(write), true);
    }

    private static Write write(ProtoFields operation) throws IOException {
        return new Write(operation.has(OP_PUT), operation.message(operation.has(OP_PUT) ? OP_PUT : OP_DELETE));
    }

    private static V3Range range(Write write) {
        return V3Range.of(write.request.bytes(1), write.isPut ? ByteString.EMPTY : write.request.bytes(2));
    }

    // A put needs its lease, and an existing key if it keeps that key's value or lease.
    private boolean isValid(Write write) {
        ProtoFields put = write.request;
        return !write.isPut
                || ((put.number(3) == 0 || leases.contains(put.number(3)))
                        && ((put.number(5) == 0 && put.number(6) == 0) || keys.containsKey(put.bytes(1))));
    }

    private boolean put(ProtoFields put) {
        Live before = keys.getOrDefault(put.bytes(1), ABSENT);
        ByteString value = put.bytes(2);
        add(
                put.bytes(1),
                new Live(
                        before.version == 0 ? revision + 1 : before.created,
                        revision + 1,
                        before.version + 1,
                        put.number(6) != 0 ? before.lease : put.number(3),
                        put.number(5) != 0 ? before.value : () -> value));
        return true;
    }

    // An expired lease is revoked without a user.
    private void revoke(long lease, String user) {
        List<ByteString> attached = keys.entrySet().stream()
                .filter(key -> key.getValue().lease == lease)
                .map(key -> key.getKey())
                .toList();
        boolean permitted = user.isEmpty()
                || attached.stream().allMatch(key -> auth.permits(user, V3Range.of(key, ByteString.EMPTY), true));
        if (permitted && leases.remove(lease) && remove(attached)) {
            revision++;
        }
    }

    private void add(ByteString key, Live live) {
        if (keys.replace(key, live) != null) {
            return;
        }
        if (freeBytes < BYTES_PER_KEY + key.size()) {
            isPartial = true;
            return;
        }
        freeBytes -= BYTES_PER_KEY + key.size();
        // copied, or the key would keep its whole page in memory
        keys.put(ByteString.copyFrom(key.toByteArray()), live);
    }

    private boolean remove(Collection<ByteString> gone) {
        int before = keys.size();
        for (ByteString key : List.copyOf(gone)) {
            if (keys.remove(key) != null) {
                freeBytes += BYTES_PER_KEY + key.size();
            }
        }
        return keys.size() < before;
    }
}
