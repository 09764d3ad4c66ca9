package io.muster.member.replica;

/// The membership changes that are rejected if they could cost the quorum (`--strict-reconfig-check`).
public enum ReconfigCheck {
    NONE,
    /// The default, because etcd 3 checks by default and etcd 2 does not.
    V3_ONLY,
    ALL
}
