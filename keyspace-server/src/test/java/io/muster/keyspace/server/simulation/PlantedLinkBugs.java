package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.util.List;

/// The planted bugs in the use of connections.
final class PlantedLinkBugs {
    private PlantedLinkBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "unused-call",
                        "A member sends nothing to one that has called, unless it can dial that one too.",
                        Mutation.returns("member.peer.PeerRoute", "carriesAll", 0)),
                bug(
                        "voting-copy",
                        "Any caller counts as the member whose ID it has, so a copy of a disk votes.",
                        Mutation.returns("member.peer.ListedProcess", "namesListedUrl", 1)),
                bug(
                        "voting-image",
                        "The image of a disk keeps its original's peer URL on another machine.",
                        Mutation.returns("member.peer.Residence", "isSameMachine", 1)));
    }
}
