package io.muster.member.peer;

import io.muster.common.cluster.Feature;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Decides which connections lead to a member, when several processes use its ID. A copy of a data directory
/// has all of the member's data and credentials, so only the address tells them apart. The evidence is,
/// strongest first:
///
/// 1. The process responded when this member dialled a listed URL.
/// 2. It has called, and its [Residence] names a listed URL.
/// 3. It responded at a new URL, where the [PeerSearch] has admitted it.
/// 4. It is still connected at a URL that an operator has since replaced.
///
/// @param process the one that counts as the member; 0 if none has given evidence
/// @param listed the member's peer URLs; empty if it was added while this member was away
record ListedProcess(long process, List<String> listed) {
    static final ListedProcess NONE = new ListedProcess(0, List.of());

    /// Decides again. Among equal claims, the present process stays.
    ///
    /// @param connections oldest first
    /// @param moved see [PeerSearch#admittedProcess]
    /// @param led whether this member has a leader. Without one, it may be replaying outdated listings
    ListedProcess among(List<PeerConnection> connections, List<String> urls, long moved, boolean led) {
        ListedProcess next = new ListedProcess(process, urls);
        connections.forEach(each -> each.wasListed |= led && next.isAtListedUrl(each));
        List<PeerConnection> residents =
                connections.stream().filter(next::isResident).toList();
        long found = Stream.of(
                        connections.reversed().stream().filter(next::isAtListedUrl),
                        residents.stream().filter(each -> processOf(each) == process),
                        residents.stream(),
                        connections.stream().filter(each -> each.isDialled() && processOf(each) == moved),
                        connections.reversed().stream().filter(each -> each.wasListed))
                .flatMap(each -> each)
                .mapToLong(ListedProcess::processOf)
                .filter(each -> each != 0)
                .findFirst()
                .orElse(0);
        return new ListedProcess(found, urls);
    }

    /// Whether the other end of a connection counts as the member.
    ///
    /// @param introduces whether this member exchanges [Introduction]s with those that support them
    boolean accepts(PeerConnection connection, int clusterVersion, boolean introduces) {
        if (connection.theirs != null) {
            return connection.theirs.process() == process;
        }
        if (connection.isDialled()) {
            boolean willIntroduce =
                    introduces && Feature.SINGLE_CONNECTION.isIn(Math.max(clusterVersion, connection.version));
            return isAtListedUrl(connection) || (process == 0 && (connection.wasListed || !willIntroduce));
        }
        // An earlier release gives no evidence. It gets no responses unless it can be dialled.
        return connection.spoke && process == 0 && !Feature.SINGLE_CONNECTION.isIn(clusterVersion);
    }

    private boolean isAtListedUrl(PeerConnection connection) {
        return connection.isDialled() && (listed.isEmpty() || listed.contains(connection.dialled));
    }

    private boolean isResident(PeerConnection connection) {
        Introduction theirs = connection.theirs;
        return !connection.isDialled() && !connection.silent && theirs != null && namesListedUrl(theirs.residence());
    }

    private boolean namesListedUrl(List<String> residence) {
        return listed.isEmpty() ? !residence.isEmpty() : !Collections.disjoint(listed, residence);
    }

    private static long processOf(PeerConnection connection) {
        return connection.theirs == null ? 0 : connection.theirs.process();
    }
}
