package io.muster.api.v2;

import io.javalin.http.Context;
import io.muster.api.Dialect;
import io.muster.api.Emulation;
import io.muster.common.admission.Audience;
import io.muster.http.server.Exchange;
import io.muster.http.server.Routes;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.ApiUse;
import io.muster.keyspace.wire.MembersJson;
import io.muster.member.MemberView;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The API of the cluster's members: `/v2/members`, and the list of addresses that older clients use. Source:
/// `members_api.md` of etcd 2.3.
final class MembersApi {
    private static final Comparator<MemberInfo> BY_PEER_URL =
            Comparator.comparing(member -> String.join(",", member.peerUrls()));

    private final MemberView member;
    private final MemberChangeApi changes;
    private final Supplier<Emulation> emulation;

    MembersApi(MemberView member, Supplier<Dialect> dialect, Supplier<Emulation> emulation, InstantSource clock) {
        this.member = member;
        this.emulation = emulation;
        this.changes = new MemberChangeApi(member, dialect, clock);
    }

    void addTo(Routes routes) {
        String methods = "GET,POST,DELETE,PUT";
        routes.servePublicReads("/v2/members", methods, context -> collection(context, ""));
        routes.servePublicReads(
                "/v2/members/*",
                methods,
                context -> collection(context, Exchange.of(context).rest()));
        routes.serve("/v2/machines", "GET,HEAD", Audience.ANYONE, this::machines);
    }

    private void collection(Context context, String below) {
        context.header("X-Etcd-Cluster-Id", Long.toHexString(member.clusterId()));
        switch (context.method().name()) {
            case "GET" -> list(context, below);
            case "POST" -> changes.add(context);
            case String _ when below.isEmpty() -> Routes.text(context, 405, "Method Not Allowed\n");
            case "PUT" -> changes.move(context, below);
            default -> changes.remove(context, below);
        }
    }

    private void list(Context context, String below) {
        switch (below) {
            case "" -> all(context);
            case "leader" ->
                leader().ifPresentOrElse(
                                found -> json(context, MembersJson.write(found)),
                                () -> Routes.message(context, 503, "During election"));
            default -> Routes.message(context, 404, "Not found");
        }
    }

    private void all(Context context) {
        List<MemberInfo> members = member.members().stream().sorted(BY_PEER_URL).toList();
        List<String> learners = members.stream()
                .filter(MemberInfo::learner)
                .map(MemberInfo::hexId)
                .toList();
        if (!learners.isEmpty()) {
            context.header(MembersJson.LEARNERS_HEADER, String.join(",", learners));
        }
        if (member.targetSize() > members.size() - learners.size()) {
            context.header(MembersJson.TARGET_SIZE_HEADER, Integer.toString(member.targetSize()));
        }
        context.header(ApiUse.HEADER, UsedApis.of(member, emulation.get()).write());
        json(context, MembersJson.write(members));
    }

    private Optional<MemberInfo> leader() {
        long leaderId = member.status().leaderId();
        return member.members().stream()
                .filter(candidate -> leaderId != 0 && candidate.id() == leaderId)
                .findFirst();
    }

    private void machines(Context context) {
        List<String> urls = member.members().stream()
                .flatMap(each -> each.clientUrls().stream())
                .sorted()
                .toList();
        Routes.text(context, 200, String.join(", ", urls));
    }

    private static void json(Context context, byte[] body) {
        context.status(200).contentType(Routes.JSON).result(body);
    }
}
