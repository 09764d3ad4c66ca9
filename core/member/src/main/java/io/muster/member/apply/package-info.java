/// Connects the v3 store to the log: `ReplicatedV3` proposes the clients' commands, and `V3Applier` applies committed
/// entries on its own thread. `V3Replica` creates both at the first use of v3.
@NullMarked
package io.muster.member.apply;

import org.jspecify.annotations.NullMarked;
