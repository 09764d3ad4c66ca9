package io.muster.mvcc.api;

/// How much of an entry's events somebody wants. Each constant includes the earlier ones.
public enum EventDetail {
    NONE,
    /// Events without `prev_kv`.
    CURRENT,
    /// Events with `prev_kv`, which may need a read from disk.
    PREVIOUS
}
