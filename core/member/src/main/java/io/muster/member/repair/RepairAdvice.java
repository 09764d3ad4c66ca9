package io.muster.member.repair;

import io.muster.storage.DataSettings;

/// What the operator of a damaged member is told to do.
public final class RepairAdvice {
    /// For a member that serves, or waits for its repair.
    public static final String WHILE_RUNNING = "the member repairs itself once the other members have a quorum"
            + " without it, or with it if it cannot run and its WAL is intact. If they cannot have one, stop all members, and run etcdctl recover on a sound one, or"
            + " etcdctl recover --salvage on this one";

    private RepairAdvice() {}

    /// For a member that no other member can repair.
    static String withoutPeers(DataSettings data) {
        return "restore the file or a backup, or continue without what is damaged: etcdctl recover --salvage --data-dir "
                + data.dataDir() + (data.walDir() == null ? "" : " --wal-dir " + data.walDir())
                + " lists what would be lost";
    }

    /// For a member whose cluster cannot grant a repair.
    static String withoutGrant(DataSettings data) {
        return "if other members have the data, start this one with --join and empty data and WAL directories."
                + " Otherwise, " + withoutPeers(data);
    }
}
