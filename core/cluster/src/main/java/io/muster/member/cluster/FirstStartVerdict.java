package io.muster.member.cluster;

/// The outcome of the operator's statement that a member has never run.
public enum FirstStartVerdict {
    /// The member has saved the statement, and counts toward a quorum.
    CONFIRMED(1),
    /// A log or a data directory shows that it has run.
    HAS_RUN(2),
    /// It counts without the statement.
    COUNTS(3),
    /// The cluster commits writes, and admits it without the statement.
    HAS_LEADER(4),
    /// It is not a voter yet, and is no provisional one either.
    NO_VOTER(5),
    UNKNOWN(6),
    /// The member that was asked lacks the data itself.
    NO_DATA(7),
    UNREACHABLE(8),
    /// Its release or its `--max-cluster-version` does not know the statement.
    TOO_OLD(9),
    /// It may or may not have saved the statement.
    NO_RESPONSE(10);

    private final int code;

    FirstStartVerdict(int code) {
        this.code = code;
    }

    /// Its number in a frame.
    public byte code() {
        return (byte) code;
    }

    /// Reads a [#code].
    ///
    /// @throws IllegalArgumentException when it is unknown
    public static FirstStartVerdict of(byte code) {
        for (FirstStartVerdict verdict : values()) {
            if (verdict.code == code) {
                return verdict;
            }
        }
        throw new IllegalArgumentException("unknown verdict " + code);
    }
}
