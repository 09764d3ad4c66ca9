package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.common.admission.Audience;
import io.muster.common.admission.Body;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.member.MemberView;
import io.muster.member.cluster.JoinProtocol;
import io.muster.member.cluster.JoinProtocol.Applicant;
import io.muster.member.cluster.JoinProtocol.AutoOrder;
import io.muster.member.cluster.JoinProtocol.Candidate;
import io.muster.member.cluster.JoinProtocol.JoinOrder;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The routes of [JoinProtocol]. They need the same permission as `/v2/members`.
///
/// @param open whether this member serves any API that changes members
record JoinApi(MemberView member, BooleanSupplier open) {
    private interface Step {
        Record take(JoinAdmission admission, byte[] body) throws IOException, JoinAdmission.NotAdmitted;
    }

    void addTo(Routes routes) {
        add(routes, JoinProtocol.PLAN, (to, body) -> to.plan(JoinProtocol.read(body, Candidate.class)));
        add(routes, JoinProtocol.COMMIT, (to, body) -> to.commit(JoinProtocol.read(body, JoinOrder.class)));
        add(routes, JoinProtocol.AUTO_PLAN, (to, body) -> to.plan(JoinProtocol.read(body, Applicant.class)));
        add(routes, JoinProtocol.AUTO_COMMIT, (to, body) -> to.commit(JoinProtocol.read(body, AutoOrder.class)));
    }

    private void add(Routes routes, String path, Step step) {
        routes.serve(path, "POST", Audience.ADMIN, Body.JSON, context -> serve(context, step));
    }

    private void serve(Context context, Step step) {
        byte[] body = context.bodyAsBytes();
        AdminChange admin = new AdminChange(member, Exchange.of(context));
        var admission = new JoinAdmission(
                member, admitted -> admin.propose(() -> member.admit(admitted)).join());
        context.future(() ->
                CompletableFuture.runAsync(() -> respond(context, step, admission, body), Thread::startVirtualThread));
    }

    private void respond(Context context, Step step, JoinAdmission admission, byte[] body) {
        if (!open.getAsBoolean()) {
            Routes.message(context, 403, "it serves neither API; start it with --enable-v2=true or --enable-v3=true");
            return;
        }
        try {
            context.status(200).contentType(Routes.JSON).result(JoinProtocol.write(step.take(admission, body)));
        } catch (JoinAdmission.NotAdmitted e) {
            Routes.message(context, e.status, String.valueOf(e.getMessage()));
        } catch (IOException _) {
            Routes.message(context, 400, "the body is not a join request; use etcd --join");
        }
    }
}
