/// The Watch service. One event loop owns all watches, so only the listeners of the log need locks.
///
/// A watch is either synced or lagging. `LiveEvents` gives synced watches each revision that the member applies. A
/// watch lags if it starts in the past, if its client reads too slowly, if memory is short, or if revisions are only in
/// the store. It then holds only the number of its next revision, and `HistoryPasses` takes it through the history
/// together with the other lagging watches. `KeptHistory` keeps what a compaction removes meanwhile.
///
/// Watches with the same `Interest` share an `EventBatch`: `LoadedEvents` while there is memory for them, and
/// otherwise `StoredEvents`, which the transport reads while it sends.
@NullMarked
package io.muster.api.v3.watch;

import org.jspecify.annotations.NullMarked;
