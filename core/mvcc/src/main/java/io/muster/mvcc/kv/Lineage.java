package io.muster.mvcc.kv;

/// Whether a store began as etcd's.
public enum Lineage {
    OWN,
    /// Only etcd's entries were applied so far. Each member imported etcd's store at another entry, so digests, lease
    /// stamps and auth revisions differ.
    INHERITING,
    /// Only the absolute value of [Totals#historyBytes] still differs between members.
    INHERITED
}
