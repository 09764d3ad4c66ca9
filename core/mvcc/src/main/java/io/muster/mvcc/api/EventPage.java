package io.muster.mvcc.api;

import java.util.List;

/// Consecutive revisions of the history. Only a huge revision is split between pages.
///
/// @param revisions only those with events in the requested range
/// @param nextRevision the first revision that this page does not cover completely
/// @param nextChange how many changes of that revision are covered; 0 unless it is split
public record EventPage(List<Revision> revisions, long nextRevision, int nextChange) {}
