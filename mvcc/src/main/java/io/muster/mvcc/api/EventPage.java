package io.muster.mvcc.api;

import java.util.List;

/// Consecutive, whole revisions of the history.
///
/// @param revisions only those with events in the requested range
/// @param nextRevision the first revision that this page does not cover
public record EventPage(List<Revision> revisions, long nextRevision) {}
