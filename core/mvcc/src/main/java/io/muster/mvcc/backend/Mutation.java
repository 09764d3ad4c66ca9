package io.muster.mvcc.backend;

import org.jspecify.annotations.Nullable;

/// A change of one row.
///
/// @param value null to delete the row
@SuppressWarnings("ArrayRecordComponent") // never compared, and a copy would double the cost of a write
public record Mutation(Table table, byte[] key, byte @Nullable [] value) {}
