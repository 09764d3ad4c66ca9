package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/// The planted bugs in the detection and the repair of damage.
final class PlantedRepairBugs {
    private PlantedRepairBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "damage-is-torn",
                        "A flipped bit in the last batch of the WAL is taken for a torn write.",
                        Mutation.returns("storage.TornWrite", "isPossible", 1)),
                bug(
                        "torn-is-damage",
                        "A torn write is taken for damage, so a power loss needs a repair.",
                        Mutation.returns("storage.TornWrite", "isPossible", 0)),
                bug(
                        "unscanned-files",
                        "Nothing checks the files in the background.",
                        Mutation.returns("member.repair.FileScan", "start", 0)),
                bug(
                        "counting-repair",
                        "A member still counts toward a quorum when it sets its files aside.",
                        Mutation.callBecomes("storage.DataReplacement", "begin", "setLacking", code -> code.pop()
                                .pop())),
                bug(
                        "uncommitted-grant",
                        "The leader grants a repair without a quorum.",
                        Mutation.callBecomes("member.repair.RepairArbiter", "grant", "equals", code -> code.pop()
                                .pop()
                                .iconst_1())),
                bug(
                        "parallel-repairs",
                        "Two members are repaired at once.",
                        Mutation.returns("keyspace.membership.RepairGrant", "blocks", 0)),
                bug(
                        "sole-voter",
                        "A repaired member that was its cluster's first one leads an empty cluster.",
                        Mutation.callBecomes("consensus.FormerSoleVoter", "atStart", "equals", code -> code.pop()
                                .pop()
                                .iconst_0())),
                bug(
                        "unbound-repair",
                        "A member that has set its files aside joins the first history that reaches it.",
                        Mutation.returns("storage.Storage", "isBeingRepaired", 0)),
                bug(
                        "forgotten-end",
                        "A member under repair votes for a candidate that lacks entries of its former log.",
                        Mutation.callBecomes("consensus.EmptyLog", "reachesFormerEnd", "reaches", code -> code.pop()
                                .pop()
                                .iconst_1())),
                bug(
                        "silent-repair",
                        "A member under repair acknowledges only what is committed without it.",
                        Mutation.body("consensus.EmptyLog", "completesQuorum", code -> code.aload(0)
                                .invokevirtual(
                                        ClassDesc.of("io.muster.consensus.EmptyLog"),
                                        "counts",
                                        MethodTypeDesc.of(ConstantDescs.CD_boolean))
                                .ireturn())),
                bug(
                        "unchecked-first-start",
                        "A member that has lost its disk is confirmed as new, although the others list it as started.",
                        Mutation.returns("member.repair.FirstStart", "hasRun", 0)),
                bug(
                        "kept-grant",
                        "A repaired member does not return its grant.",
                        Mutation.returns("member.repair.RepairRequests", "endRepair", 0)));
    }
}
