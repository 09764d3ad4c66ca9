package io.muster.member.doctor;

import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.peer.Vitals;
import io.muster.member.voters.Observed;
import java.util.List;

/// Finds the members that write no audit log although another does. Releases up to 0.4.0 do not say.
final class AuditCheck {
    private AuditCheck() {}

    static List<Problem> of(Examination cluster) {
        List<Observed> logging = reporting(cluster, true);
        if (logging.isEmpty()) {
            return List.of();
        }
        return reporting(cluster, false).stream()
                .map(member -> new Problem(
                        false,
                        "audit-off",
                        member.info().hexId(),
                        cluster.label(member) + " writes no audit log, unlike " + cluster.labels(logging)
                                + ", so no file has the requests that it receives",
                        "set --audit-log on it, and restart it"))
                .toList();
    }

    private static List<Observed> reporting(Examination cluster, boolean audits) {
        return cluster.members().stream()
                .filter(member -> member.vitals()
                        .map(Vitals::audits)
                        .filter(said -> said == audits)
                        .isPresent())
                .toList();
    }
}
