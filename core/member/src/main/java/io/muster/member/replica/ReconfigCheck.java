package io.muster.member.replica;

/// The membership changes that are rejected if they could cost the quorum (`--strict-reconfig-check`).
public enum ReconfigCheck {
    NONE,
    /// All v3 calls, as in etcd 3. Otherwise only the removal of a running voter: etcd 2 checks nothing, and its
    /// users add several members before they start them.
    DEFAULT,
    ALL
}
