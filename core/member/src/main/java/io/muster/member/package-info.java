/// One member of a Raft group: the keyspace that the group keeps, and the care for disk, memory, clock and
/// members.
///
/// - **Writes** share log entries: a lone client pays nothing, and a crowd shares one entry, one frame and
///   one fsync (`WriteQueue`). Writes of different sizes share the bytes in flight (`WriteLanes`). An unknown
///   outcome is error 300 and is never retried here (`RaftFailures`).
/// - **Reads** with `quorum=true` share one round of the leader's heartbeats (`ReadQueue`). Local reads take
///   the root of the tree without a lock.
/// - **Members** change in the store first, alike on every member. `Reconfiguration` then brings the engine's
///   group there, one step at a time. A removed member hears of it from the others and stops.
/// - **Time** is that of the log. `LogClock` finds out when it and this machine's clock differ, and
///   `ClockSetter` sets it. `ExpiryTimer` proposes an `Expire` when a key is due, so no member consults a
///   clock of its own.
/// - **Disk and memory** that run short stop a member's writes, and all writes if no quorum has room
///   (`DiskSpaceWatch`, `MemoryQuorum`). Everything that is kept beside the keys is bounded: the watch
///   history by its text, the log by a share of the heap, request bodies and batches by limits.
/// - **Divergence**: members compare digests of their stores at the same entry. One that a quorum contradicts
///   halts and marks its data directory (`DivergenceCheck`). `MemoryScan` checks the keys against the digests.
@NullMarked
package io.muster.member;

import org.jspecify.annotations.NullMarked;
