package io.muster.keyspace.server.simulation;

import static io.muster.keyspace.server.simulation.PlantedBug.bug;

import java.lang.constant.ClassDesc;
import java.util.List;

/// The planted bugs that a [DiskTrial] must find.
final class PlantedSlowDiskBugs {
    private PlantedSlowDiskBugs() {}

    static List<PlantedBug> all() {
        ClassDesc duration = ClassDesc.of("java.time.Duration");
        return List.of(
                bug(
                        "trusted-stall",
                        "Healthy followers accept the heartbeats of a leader whose WAL has stalled.",
                        Mutation.returns("consensus.SlowDiskLeadership", "shouldReplace", 0)),
                bug(
                        "slow-leader",
                        "A leader with a slow WAL does not hand over.",
                        Mutation.returns("consensus.SlowDiskLeadership", "handOverIfSlow", 0)),
                bug(
                        "v3-unnoticed-stall",
                        "A leader does not notice that its v3 store has stalled.",
                        Mutation.body(
                                "member.v3.ApplyBacklog", "slowness", code -> code.getstatic(duration, "ZERO", duration)
                                        .areturn())),
                bug(
                        "circling-leadership",
                        "A slow leader hands over to a member that is as slow.",
                        Mutation.returns("consensus.PeerDelays", "reported", 0)),
                bug(
                        "hasty-election",
                        "An election ends before slow disks have stored their votes.",
                        Mutation.returns("consensus.SlowVoters", "areVoting", 0)),
                bug(
                        "v3-lost-keepalive",
                        "A keepalive that went to a stalled leader is not sent to the next one.",
                        Mutation.returns("api.v3.lease.PendingRenewals", "tick", 0)));
    }
}
