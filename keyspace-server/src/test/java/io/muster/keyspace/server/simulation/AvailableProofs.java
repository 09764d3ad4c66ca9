package io.muster.keyspace.server.simulation;

import io.muster.keyspace.server.simulation.WriteLedger.Folder;
import java.util.ArrayList;
import java.util.List;

/// Whether a cluster still has the means to prove that its log had the timelines that it has left.
///
/// @param members the running members of the history
record AvailableProofs(SimulatedHistory history, List<SimulatedMember> members, SimulatedBackups all) {
    /// A folder in one member's directory.
    private record Place(SimulatedBackups directory, Folder folder) {}

    boolean suffice(SimulatedBackups target) {
        if (target != all) {
            return target.ledger().spans().stream().allMatch(each -> isProved(new Place(target, each), List.of()));
        }
        // A member that has had an entry keeps its proof until a snapshot replaces its log, or its disk spoils.
        return target.ledger().firstGaps().entrySet().stream()
                .allMatch(gap -> gap.getKey() == history
                        && members.stream()
                                .filter(member -> !member.data().isSpoiled())
                                .anyMatch(member -> member.data().record().hasEntry(gap.getValue())));
    }

    // Either it is the member's present timeline, or its end is within a proved one of another member.
    private boolean isProved(Place place, List<Place> waiting) {
        long end = place.folder.end();
        if (place.folder.history() != history || end == 0 || waiting.contains(place)) {
            return false;
        }
        if (place.directory.ledger().spans().stream().allMatch(each -> each.equals(place.folder) || each.end() < end)) {
            return true;
        }
        List<Place> path = new ArrayList<>(waiting);
        path.add(place);
        return members.stream()
                .map(all::targetOf)
                .filter(directory -> directory != place.directory)
                .flatMap(directory -> directory.ledger().spans().stream().map(each -> new Place(directory, each)))
                .anyMatch(other -> other.folder.start() <= end && end <= other.folder.end() && isProved(other, path));
    }
}
