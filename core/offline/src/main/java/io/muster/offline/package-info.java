/// Data directories without a member: backups are read, and new directories are written. For tools; no
/// network and no threads.
///
/// `backup` reads a copy of the directory, so its member may run. It counts all of the log, because the
/// member may not know yet that its last entries were committed. A new directory starts with one snapshot and
/// the ids of a new cluster.
@NullMarked
package io.muster.offline;

import org.jspecify.annotations.NullMarked;
