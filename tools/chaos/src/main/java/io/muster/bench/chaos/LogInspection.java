package io.muster.bench.chaos;

import java.util.ArrayList;
import java.util.List;

/// The inspection of members' logs and exits after each fault. For the thread that causes faults.
final class LogInspection {
    private final ChaosCluster cluster;
    private final List<MemberLog> logs = new ArrayList<>();
    private final AlarmCheck alarms;
    private final LeaderCheck leaders;

    LogInspection(ChaosCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.alarms = new AlarmCheck(cluster.expectedFailures(), violations);
        this.leaders = new LeaderCheck(violations);
        cluster.members().forEach(member -> logs.add(new MemberLog(member.log())));
    }

    /// Checks all output and exits since the last call, then ends the expectations of the fault.
    ///
    /// @param fault the fault that was active
    void after(String fault) {
        for (ChaosMember member : cluster.members()) {
            alarms.ended(member.number(), member.takeEnds(), fault);
        }
        read(fault);
        cluster.expectedFailures().clear();
    }

    /// Checks the remaining output of a history whose members have all stopped.
    void endHistory() {
        read("the end of a history");
        leaders.endHistory();
    }

    private void read(String during) {
        for (ChaosMember member : cluster.members()) {
            for (String entry : logs.get(member.number()).news()) {
                alarms.said(member.number(), entry, during);
                leaders.said(entry);
            }
        }
    }

    /// The number of terms with a leader.
    int terms() {
        return leaders.terms();
    }

    String counts() {
        return leaders.terms() + " terms with a leader; members complained " + alarms.ordered() + " times as ordered";
    }
}
