package io.muster.etcdctl.undelete;

/// What became of one key or directory.
///
/// @param reason empty if it needs none
public record KeyOutcome(Kind kind, String reason) {
    static final KeyOutcome RESTORED = new KeyOutcome(Kind.RESTORED, "");
    static final KeyOutcome UNCHANGED = new KeyOutcome(Kind.UNCHANGED, "");
    static final KeyOutcome EXISTS = skipped("it exists, and was written since");

    public enum Kind {
        RESTORED,
        SKIPPED,
        FAILED,
        /// It was never deleted. These are only counted.
        UNCHANGED
    }

    static KeyOutcome skipped(String reason) {
        return new KeyOutcome(Kind.SKIPPED, reason);
    }

    static KeyOutcome failed(String reason) {
        return new KeyOutcome(Kind.FAILED, reason);
    }
}
