package io.muster.api.v2;

import io.muster.api.v2.MessageRoutes.Denial;
import io.muster.common.admission.Audience;
import io.muster.http.server.Exchange;
import io.muster.member.MemberView;
import io.muster.member.cluster.FirstStartProtocol;
import io.muster.member.cluster.FirstStartProtocol.Confirmed;
import io.muster.member.cluster.FirstStartProtocol.Statement;
import io.muster.member.cluster.FirstStartVerdict;
import java.util.concurrent.TimeUnit;

/// The route of [FirstStartProtocol]. It needs the same permission as `/v2/members`. It exists for a cluster without a
/// quorum, so it is checked against the users that this member has.
record FirstStartApi(MemberView member) {
    static final String NO_DATA = "it does not have the cluster's data, so it cannot check the statement; give"
            + " --endpoints the client URL of a member that has run";

    // For a member that stops before it has a verdict.
    private static final long TIMEOUT_SECONDS = 15;

    static boolean serves(Exchange exchange) {
        return serves(exchange.route().path());
    }

    static boolean serves(String route) {
        return route.equals(FirstStartProtocol.PATH);
    }

    void addTo(MessageRoutes routes) {
        routes.add(
                FirstStartProtocol.PATH,
                Audience.ADMIN,
                "etcdctl confirm-new",
                Statement.class,
                (statement, _) -> confirm(statement.id()));
    }

    private Confirmed confirm(long id) throws Denial {
        String subject = "member " + Long.toHexString(id);
        FirstStartVerdict verdict = member.confirmFirstStart(id)
                .completeOnTimeout(FirstStartVerdict.NO_RESPONSE, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
        return switch (verdict) {
            case CONFIRMED -> new Confirmed(member.keyspace().barrier().join().isEmpty());
            case HAS_RUN ->
                throw new Denial(
                        409,
                        subject + " has run before: it has published its URLs, stood for election or been repaired."
                                + " If it has lost its data, start the other members; if they are lost, stop the"
                                + " survivors and run etcdctl recover");
            case COUNTS ->
                throw new Denial(
                        409, subject + " already counts toward a quorum, so this is not needed; run etcdctl doctor");
            case HAS_LEADER ->
                throw new Denial(
                        409,
                        "the cluster has a leader, so this is not needed: " + subject
                                + " counts once it has caught up; run etcdctl doctor");
            case NO_VOTER ->
                throw new Denial(
                        409,
                        subject + " is not a voter yet, and only a quorum of the present voters can make it one;"
                                + " start them, or if they are lost, stop the survivors and run etcdctl recover");
            case UNKNOWN -> throw new Denial(409, "the cluster has no " + subject + "; see etcdctl doctor");
            case TOO_OLD ->
                throw new Denial(
                        409,
                        subject + " does not support this; start it with this release, and without"
                                + " --max-cluster-version");
            case NO_DATA -> throw new Denial(503, NO_DATA);
            case UNREACHABLE ->
                throw new Denial(503, "it is not connected to " + subject + "; start that, or run etcdctl doctor");
            case NO_RESPONSE ->
                throw new Denial(503, subject + " has not responded, but may have saved the statement; repeat it");
        };
    }
}
