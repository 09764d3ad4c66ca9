package io.muster.api.v2;

import io.muster.common.admission.Audience;
import io.muster.host.loop.Scheduler;
import io.muster.http.server.Routes;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.member.MemberStores;
import io.muster.member.doctor.Examination;
import io.muster.member.doctor.Examiner;

/// The route of `etcdctl doctor`. Like `/metrics`, it needs no user, and shows no keys.
final class DoctorApi {
    private final MemberStores member;
    private final Examiner examiner;

    DoctorApi(MemberStores member) {
        this.member = member;
        this.examiner = new Examiner(member, Scheduler.SYSTEM);
    }

    void addTo(Routes routes) {
        routes.serve(
                Diagnosis.PATH,
                "GET",
                Audience.ANYONE,
                context -> Routes.respondWhen(
                        context,
                        examiner.examineAnew().thenApplyAsync(this::diagnose, Thread::startVirtualThread),
                        diagnosis ->
                                context.status(200).contentType(Routes.JSON).result(diagnosis.toJson())));
    }

    private Diagnosis diagnose(Examination examination) {
        long history = member.history();
        return new Diagnosis(
                Long.toHexString(member.clusterId()),
                history == 0 ? "" : Long.toHexString(history),
                examination.quorum(),
                member.members().stream()
                        .flatMap(each -> each.clientUrls().stream())
                        .toList(),
                examination.findings(),
                examination.notes(),
                examination.scope());
    }
}
