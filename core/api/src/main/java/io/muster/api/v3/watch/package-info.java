/// The Watch service. One event loop owns all watches, so nothing here needs a lock except `RevisionInbox`.
///
/// A watch is either synced or lagging. `LiveEvents` gives synced watches each revision that the member applies. A
/// watch lags if it starts in the past, if its client reads too slowly, or if revisions arrived in a snapshot. It then
/// holds only the number of its next revision, and `HistoryReads` gives it pages from the store until it is synced
/// again.
@NullMarked
package io.muster.api.v3.watch;

import org.jspecify.annotations.NullMarked;
