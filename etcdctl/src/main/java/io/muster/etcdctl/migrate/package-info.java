/// `etcdctl migrate`, which copies v2 keys to the v3 keyspace with ordinary client requests.
///
/// [V2Source] reads the keys at one index, [Migration] compares them with v3, and [CopyTxn] writes them in one
/// transaction. No request spans both keyspaces, so a second read of v2 tells whether the copy was current.
@NullMarked
package io.muster.etcdctl.migrate;

import org.jspecify.annotations.NullMarked;
