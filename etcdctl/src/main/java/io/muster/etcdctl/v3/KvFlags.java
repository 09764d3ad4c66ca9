package io.muster.etcdctl.v3;

import io.muster.common.flags.Flag;
import java.util.List;

/// The flags of `get`, `put` and `del`, on the command line and in a transaction.
final class KvFlags {
    static final Flag PREFIX = Flag.toggle("prefix", "all keys that begin with the key");
    static final Flag FROM_KEY = Flag.toggle("from-key", "all keys from the key on, in byte order");
    static final Flag CONSISTENCY = Flag.text("consistency", "l for a linearizable read, s for a serializable one")
            .withDefault("l");
    static final Flag ORDER = Flag.text("order", "ASCEND or DESCEND");
    static final Flag SORT_BY = Flag.text("sort-by", "CREATE, KEY, MODIFY, VALUE or VERSION");
    static final Flag LIMIT = Flag.number("limit", "maximum number of keys; 0 for all");
    static final Flag REV = Flag.number("rev", "revision to read; 0 for the current one");
    static final Flag KEYS_ONLY = Flag.toggle("keys-only", "omit the values");
    static final Flag COUNT_ONLY = Flag.toggle("count-only", "only count the keys; needs -w fields");
    static final Flag VALUE_ONLY = Flag.toggle("print-value-only", "omit the keys; needs -w simple");
    static final Flag STREAM = Flag.toggle("stream", "read with RangeStream, which has no limit of size");
    static final Flag MIN_CREATE = Flag.number("min-create-rev", "only keys created at or after this revision");
    static final Flag MAX_CREATE = Flag.number("max-create-rev", "only keys created at or before this revision");
    static final Flag MIN_MOD = Flag.number("min-mod-rev", "only keys last changed at or after this revision");
    static final Flag MAX_MOD = Flag.number("max-mod-rev", "only keys last changed at or before this revision");
    static final Flag LEASE =
            Flag.text("lease", "hexadecimal ID of the lease to attach").withDefault("0");
    static final Flag PREV_KV = Flag.toggle("prev-kv", "also print the previous keys and values");
    static final Flag IGNORE_VALUE = Flag.toggle("ignore-value", "keep the current value");
    static final Flag IGNORE_LEASE = Flag.toggle("ignore-lease", "keep the current lease");

    static final List<Flag> GET = List.of(
            PREFIX,
            FROM_KEY,
            CONSISTENCY,
            ORDER,
            SORT_BY,
            LIMIT,
            REV,
            KEYS_ONLY,
            COUNT_ONLY,
            VALUE_ONLY,
            MIN_CREATE,
            MAX_CREATE,
            MIN_MOD,
            MAX_MOD,
            STREAM);
    static final List<Flag> PUT = List.of(LEASE, PREV_KV, IGNORE_VALUE, IGNORE_LEASE);
    static final List<Flag> DEL =
            List.of(PREFIX, FROM_KEY, PREV_KV, Flag.toggle("range", "confirm that a range_end is meant; optional"));

    private KvFlags() {}
}
