/// Finds damage in a member's files, and replaces them with a copy from the other members.
///
/// 1. `FileScan`, a read or a start finds the damage. `DamageWatch` remembers it.
/// 2. A member that can still run keeps serving. `RepairRequests` asks the leader whether it may stop.
/// 3. The stopped member opens only its peer links, and asks for a grant (`RepairWait`).
/// 4. The leader commits the grant (`RepairArbiter`). The member acknowledges nothing meanwhile, so a quorum without it
///    then has every committed entry.
///    If the others have no leader, a member with an intact WAL hands its log to one of them instead (`LogOffer`).
/// 5. The member sets its files aside. If its WAL was intact, it keeps voting and acknowledging. Otherwise it starts as
///    one that has lost its disk. It returns the grant once it has caught up.
@NullMarked
package io.muster.member.repair;

import org.jspecify.annotations.NullMarked;
