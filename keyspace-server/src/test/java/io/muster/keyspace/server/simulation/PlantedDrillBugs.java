package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.util.List;

/// The planted bugs in the recognition of forced copies.
final class PlantedDrillBugs {
    private PlantedDrillBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "fencing-copy",
                        "A copy fences the cluster in which its original runs.",
                        Mutation.returns("member.history.SplitWatch", "isOriginal", 0),
                        Mutation.returns("member.history.Copies", "isAwaited", 0)),
                bug(
                        "hasty-fence",
                        "A copy fences the original while the copied member restarts.",
                        Mutation.returns("member.history.Copies", "isAwaited", 0)),
                bug(
                        "lasting-fence",
                        "The fence of a copy stays when the copied member is back.",
                        Mutation.body("member.history.Copies", "withoutTheirFence", code -> code.aload(1)
                                .areturn())));
    }
}
