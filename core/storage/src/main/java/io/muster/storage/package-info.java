/// The data of a member that survives a crash: its directory, write-ahead log and snapshots.
///
/// It knows records and bytes only, neither the Raft engine nor the commands inside an entry. It acknowledges
/// nothing that it has not forced to disk. After any fault of the disk the process ends, because nobody knows
/// what a failed force has left there.
///
/// - A process that was killed leaves its last batch in the system's cache, and the system may have given up
///   writing it. So a member that starts writes and forces that batch again, and the names in its directories
///   (`LogReader`).
/// - A torn tail is cut, a damaged middle is refused with file and offset. A log that is gone while there are
///   snapshots is refused too: it may be a volume that is not mounted.
/// - Snapshots are written aside, forced and renamed. At least two are kept, with the log from the older one
///   on, so a damaged one can be skipped. Each block has a checksum in memory, so damage does not spread to
///   other members.
/// - The state and the log after it may be larger than the heap. Lengths and offsets in snapshots have 64 bits, and
///   committed entries are read from the segments (`EntryIndex`, `EntryReader`). A pin keeps what another member is
///   receiving, and the receiver can resume its draft.
@NullMarked
package io.muster.storage;

import org.jspecify.annotations.NullMarked;
