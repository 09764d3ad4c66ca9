package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import io.muster.keyspace.membership.ClusterRecord;
import java.util.List;

/// The planted bugs in the raise of the cluster version.
final class PlantedVersionBugs {
    private PlantedVersionBugs() {}

    static List<PlantedBug> all() {
        return List.of(bug(
                "imagined-version",
                "A member that is down is taken to support the latest cluster version.",
                Mutation.returns("member.membership.VersionRaiser", "remembered", ClusterRecord.LATEST_VERSION)));
    }
}
