/// Changes of the members and of the cluster version. The store changes first, and `MembershipTasks` then brings the
/// Raft group, the links and the data directory in line with it.
@NullMarked
package io.muster.member.membership;

import org.jspecify.annotations.NullMarked;
