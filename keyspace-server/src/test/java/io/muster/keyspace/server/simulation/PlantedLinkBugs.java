package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.util.List;

/// The planted bugs in the use of connections and addresses.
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
                        Mutation.returns("member.peer.Residence", "isSameMachine", 1)),
                bug(
                        "unchecked-move",
                        "A copy of a disk moves to its own address while the original runs.",
                        Mutation.returnsEmpty("member.peer.AddressSurvey", "rival"),
                        Mutation.returns("member.peer.AddressSurvey", "isUnrivalled", 1)),
                bug(
                        "returning-disk",
                        "The disk from before a move counts again while the moved member is down.",
                        Mutation.returns("member.peer.AddressSurvey", "succeeds", 1)),
                bug(
                        "ignored-move",
                        "A member counts at a new address only once the log lists it there.",
                        Mutation.returns("member.peer.AddressSurvey", "admits", 0)),
                bug(
                        "uncommitted-move",
                        "A moved member takes part, but never corrects its peer URL.",
                        Mutation.returns("member.peer.OwnMove", "mayReplace", 0)));
    }
}
