package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/// The planted bugs that the [Availability] check must find after [LagMoves].
final class PlantedLagBugs {
    private PlantedLagBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "slow-search",
                        "A new leader searches a follower's log one entry per round trip.",
                        Mutation.returns("consensus.PositionSearch", "answersLatestRequest", 0)),
                bug(
                        "slow-tail-search",
                        "A leader goes back through a follower's uncommitted entries one per round trip.",
                        Mutation.before("consensus.CommitHint", "lastMatch", code -> code.aload(0)
                                .getfield(
                                        ClassDesc.of("io.muster.consensus.CommitHint"),
                                        "uncommitted",
                                        ConstantDescs.CD_List)
                                .invokeinterface(ConstantDescs.CD_List, "size", MethodTypeDesc.of(ConstantDescs.CD_int))
                                .ifThen(tail ->
                                        tail.loadConstant(Long.MAX_VALUE).lreturn()))));
    }
}
