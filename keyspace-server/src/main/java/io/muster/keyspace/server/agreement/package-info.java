/// Keeps a discovery service or the DNS from splitting initial members that share a cluster secret.
///
/// 1. A server checks its list, and asks the listed members for their IDs and the digests of their lists, over mutual
///    TLS. This binds nobody, so an invented or dead member does not rule out another list.
/// 2. Once all of them wait with its digest, it stores that digest. It is now bound, and accepts no other list.
/// 3. It starts once all are bound. A running member of that cluster proves the same, for as long as it has its data.
///
/// So two clusters never share an initial member's data directory. A replayed list needs no nonce: a server that has
/// lost its data is not bound, and cannot pass step 2 while any listed member is silent or has data.
@NullMarked
package io.muster.keyspace.server.agreement;

import org.jspecify.annotations.NullMarked;
