package io.muster.bench.chaos;

/// A write whose condition failed. Such writes go through the log like others, so their index is exact.
///
/// @param at the store's index at the decision
/// @param code 100 for a missing key, 101 for another value, 105 for an existing key
/// @param found for 101, the existing value or index
record RejectedWrite(String key, long at, int code, String found) {
    static final int KEY_NOT_FOUND = 100;
    static final int COMPARE_FAILED = 101;
    static final int NODE_EXISTS = 105;
}
