package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;
import static java.lang.constant.ConstantDescs.CD_List;
import static java.lang.constant.ConstantDescs.CD_Object;

import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;

/// The planted bugs in the choice between the timelines of a backup.
final class PlantedBackupBugs {
    private static final ClassDesc CATALOG = ClassDesc.of("io.muster.backup.restore.Catalog");
    private static final ClassDesc INVENTORY = ClassDesc.of("io.muster.backup.restore.Inventory");
    private static final ClassDesc ORIGIN = ClassDesc.of("io.muster.backup.lineage.BackupOrigin");

    private PlantedBackupBugs() {}

    static List<PlantedBug> all() {
        return List.of(
                bug(
                        "latest-timeline",
                        "A restore takes the timeline that began last.",
                        Mutation.body("backup.restore.Catalog", "newest", code -> code.aload(0)
                                .getfield(CATALOG, "timelines", CD_List)
                                .invokeinterface(CD_List, "getLast", MethodTypeDesc.of(CD_Object))
                                .checkcast(INVENTORY)
                                .areturn())),
                bug(
                        "blind-expiry",
                        "A timeline expires although the cluster lacks its writes.",
                        Mutation.callBecomes("backup.upload.Expiry", "covered", "lackedBy", code -> code.pop2()
                                .invokestatic(CD_List, "of", MethodTypeDesc.of(CD_List), true))),
                bug(
                        "early-date",
                        "Expiry goes past objects that are within the retention.",
                        Mutation.returns("backup.upload.ExpiryHorizon", "isRetained", 0)),
                bug(
                        "hasty-expiry",
                        "Expiry trusts the clock at once.",
                        Mutation.returns("backup.upload.ExpiryHorizon", "delay", 0)),
                bug(
                        "later-state",
                        "A restore to a time applies the whole object that crosses it.",
                        Mutation.callBecomes("backup.format.LogPart", "countAt", "isAfter", code -> code.pop2()
                                .iconst_0())),
                bug(
                        "silent-conflict",
                        "A member does not report the writes that its cluster lacks.",
                        Mutation.returns("backup.upload.BackupHealth", "found", 0)),
                bug(
                        "forgotten-origin",
                        "A restored cluster does not record the state that it began with.",
                        Mutation.body(
                                "backup.upload.OwnAncestry", "origin", code -> code.getstatic(ORIGIN, "NONE", ORIGIN)
                                        .areturn())));
    }
}
