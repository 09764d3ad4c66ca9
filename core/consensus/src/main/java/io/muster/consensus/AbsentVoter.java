package io.muster.consensus;

import io.microraft.RaftEndpoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// A voter that never votes. It makes the engine require a majority in groups of 4, 6 or 8 voters too.
///
/// For an even number of voters, MicroRaft lets half of them commit an entry or confirm a read, because
/// each election takes one voter more. If that half then loses its disks, acknowledged writes may be lost.
/// For an odd number of voters it requires a majority, and a majority of n + 1 equals a majority of n when
/// n is even. So the engine is told of one more voter, which is never there. This voter is in no log, no
/// snapshot and no message.
final class AbsentVoter {
    /// No member has this id.
    static final RaftEndpoint ABSENT = new MemberEndpoint(0);

    private AbsentVoter() {}

    /// Adds the absent voter to members, or to the voters among them, for the engine.
    ///
    /// @param voters all voters of the group
    static Collection<RaftEndpoint> with(Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
        Collection<RaftEndpoint> present = without(members);
        int count = without(voters).size();
        if (count <= 2 || count % 2 != 0) {
            return present;
        }
        List<RaftEndpoint> enlarged = new ArrayList<>(present);
        enlarged.add(ABSENT);
        return enlarged;
    }

    /// Removes the absent voter, for every use outside the engine.
    static List<RaftEndpoint> without(Collection<RaftEndpoint> members) {
        List<RaftEndpoint> present = new ArrayList<>(members);
        present.remove(ABSENT);
        return present;
    }
}
