/// What connects the users of the two APIs in a dual cluster.
///
/// The first steps of etcd 2's and etcd 3's guides to authentication are the same lines. `etcdctl` sends them to v2,
/// and asks for the same in v3. The first change that only one API gets shows which one is meant. If that is v3,
/// v2's copies are removed, because they would keep v2 open. v3's copies stay, and so does its authentication.
/// Two users are copies if their salted hashes are equal, so this needs no stored state.
@NullMarked
package io.muster.member.users;

import org.jspecify.annotations.NullMarked;
