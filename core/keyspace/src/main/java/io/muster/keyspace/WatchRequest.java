package io.muster.keyspace;

/// A request for notices of changes (`wait=true`).
///
/// @param recursive whether changes below the key count too
/// @param stream whether to continue after the first event
/// @param sinceIndex the first index of interest, unsigned; 0 for future changes only
public record WatchRequest(Key key, boolean recursive, boolean stream, long sinceIndex) {}
