package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.util.List;

/// The planted bugs in the automatic restore.
final class PlantedRestoreBugs {
    private static final String START = "keyspace.server.start.";

    private PlantedRestoreBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "unchecked-succession",
                        "A member with data starts without looking for a successor.",
                        Mutation.returnsEmpty(START + "restore.SuccessionCheck", "next")),
                bug(
                        "ignored-response",
                        "New machines restore the backup although an old member accepts connections.",
                        Mutation.returnsEmpty(START + "restore.RestoreSteps", "response")),
                bug(
                        "sleepwalker",
                        "A member that was suspended serves before it has looked for a successor.",
                        Mutation.returnsEmpty("keyspace.server.succession.WakeGate", "hold")),
                bug(
                        "hasty-claim",
                        "New machines restore the backup without waiting for a heartbeat.",
                        Mutation.callBecomes(START + "restore.RestoreSteps", "watch", "isPositive", code -> code.pop()
                                .iconst_0())));
    }
}
