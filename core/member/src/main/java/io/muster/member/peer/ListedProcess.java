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
/// 3. It responded at a URL from a hello, as a member does that was moved while this one was away.
///
/// @param process the one that counts as the member; 0 if none has given evidence
/// @param listed the member's peer URLs; empty if it was added while this member was away
record ListedProcess(long process, List<String> listed) {
    static final ListedProcess NONE = new ListedProcess(0, List.of());

    /// Decides again. Among equal claims, the present process stays.
    ///
    /// @param connections oldest first
    ListedProcess among(List<PeerConnection> connections, List<String> urls) {
        ListedProcess next = new ListedProcess(process, urls);
        List<PeerConnection> residents =
                connections.stream().filter(next::isResident).toList();
        long found = Stream.of(
                        connections.reversed().stream().filter(next::isAtListedUrl),
                        residents.stream().filter(each -> processOf(each) == process),
                        residents.stream(),
                        connections.reversed().stream().filter(PeerConnection::isDialled))
                .flatMap(each -> each)
                .mapToLong(ListedProcess::processOf)
                .filter(each -> each != 0)
                .findFirst()
                .orElse(0);
        return new ListedProcess(found, urls);
    }

    /// Whether the other end of a connection counts as the member.
    boolean accepts(PeerConnection connection, int clusterVersion) {
        if (connection.theirs != null) {
            return connection.theirs.process() == process;
        }
        if (connection.isDialled()) {
            return process == 0 || isAtListedUrl(connection);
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
