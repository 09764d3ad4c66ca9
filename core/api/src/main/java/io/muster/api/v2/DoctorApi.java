package io.muster.api.v2;

import io.muster.common.admission.Audience;
import io.muster.http.server.Routes;
import io.muster.keyspace.wire.Diagnosis;
import io.muster.member.MemberStores;
import io.muster.member.doctor.Examination;
import io.muster.member.doctor.Examiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The route of `etcdctl doctor`. Like `/metrics`, it needs no user, and shows no keys.
final class DoctorApi {
    private final MemberStores member;
    private final Examiner examiner;
    private final RefusedNamesakes namesakes;

    DoctorApi(MemberStores member, RefusedNamesakes namesakes) {
        this.namesakes = namesakes;
        this.member = member;
        this.examiner = new Examiner(member);
    }

    void addTo(Routes routes) {
        routes.serve(
                Diagnosis.PATH,
                "GET",
                Audience.ANYONE,
                context -> Routes.respondWhen(
                        context,
                        CompletableFuture.supplyAsync(this::diagnose, Thread::startVirtualThread),
                        diagnosis ->
                                context.status(200).contentType(Routes.JSON).result(diagnosis.toJson())));
    }

    private Diagnosis diagnose() {
        Examination examination = examiner.examine();
        long history = member.history();
        return new Diagnosis(
                Long.toHexString(member.clusterId()),
                history == 0 ? "" : Long.toHexString(history),
                examination.quorum(),
                member.members().stream()
                        .flatMap(each -> each.clientUrls().stream())
                        .toList(),
                Stream.concat(examination.findings().stream(), namesakes.findings(member.members()).stream())
                        .toList());
    }
}
