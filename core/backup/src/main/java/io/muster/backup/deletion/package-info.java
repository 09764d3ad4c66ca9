/// What `etcdctl backup undelete` reads from a backup: the deletions in its log, the keys of a past state, and what
/// became of their leases. Nothing here contacts a cluster.
@NullMarked
package io.muster.backup.deletion;

import org.jspecify.annotations.NullMarked;
