/// The backend on disk: RocksDB, with one column family for each table. Its write-ahead log is off, because the Raft
/// log has the same entries, and all tables are flushed together, so a crash leaves a prefix of the writes.
@NullMarked
package io.muster.mvcc.disk;

import org.jspecify.annotations.NullMarked;
