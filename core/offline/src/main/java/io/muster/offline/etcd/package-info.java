/// Data directories of the original etcd 0.4, 2 and 3: what is in them, and the same state as a directory of ours.
///
/// `V3Survey` finds out whether there is v3 data, and `V3Import` copies it.
///
/// The old files are only read. They stay as they were, so going back means to stop this member and to start
/// the original again.
@NullMarked
package io.muster.offline.etcd;

import org.jspecify.annotations.NullMarked;
