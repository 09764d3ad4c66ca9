package io.muster.keyspace;

/// The condition of a compare-and-swap or compare-and-delete.
///
/// @param prevValue the expected value; empty for any
/// @param prevIndex the expected modifiedIndex; 0 for any
public record Condition(String prevValue, long prevIndex) {}
