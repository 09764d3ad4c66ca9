/// The members of the cluster and the rules for changing them: a part of the store's state, so every member
/// decides alike.
///
/// The server applies these changes to the Raft group. Source: `members_api.md` and
/// `runtime-configuration.md` of etcd 2.3.
@NullMarked
package io.muster.keyspace.membership;

import org.jspecify.annotations.NullMarked;
