package io.muster.etcdctl.v3;

import com.google.protobuf.Message;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.etcdctl.v3.Printer.Format;
import io.muster.grpc.v3.DowngradeRequest;
import io.muster.grpc.v3.DowngradeResponse;
import io.muster.grpc.v3.Member;
import io.muster.grpc.v3.MemberAddRequest;
import io.muster.grpc.v3.MemberAddResponse;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.MemberPromoteRequest;
import io.muster.grpc.v3.MemberPromoteResponse;
import io.muster.grpc.v3.MemberRemoveRequest;
import io.muster.grpc.v3.MemberRemoveResponse;
import io.muster.grpc.v3.MemberUpdateRequest;
import io.muster.grpc.v3.MemberUpdateResponse;
import io.muster.grpc.v3.MoveLeaderRequest;
import io.muster.grpc.v3.MoveLeaderResponse;
import io.muster.grpc.v3.ResponseHeader;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.keyspace.membership.MemberInfo;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The `member` commands and `move-leader`.
final class MembershipCommands {
    private MembershipCommands() {}

    static ExitCode list(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(0, 0, "member list command accepts no arguments; name members with --endpoints");
        Printer out = run.printer();
        MemberListResponse list = members(run, out.format() != Format.SIMPLE && out.format() != Format.TABLE);
        if (out.format() == Format.PROTOBUF) {
            run.host().out().writeBytes(list.toByteArray());
            return ExitCode.OK;
        }
        out.rows(
                List.of("ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"),
                list.getMembersList().stream().map(MembershipCommands::row).toList(),
                json -> (out.hex() ? GoJson.HEX_IDS : GoJson.PLAIN).object(json, list),
                () -> {
                    out.header(list.getHeader());
                    list.getMembersList().forEach(member -> fields(out, member));
                });
        return ExitCode.OK;
    }

    /// The members, also from a cluster without a quorum or without the v3 API.
    static MemberListResponse members(Invocation run, boolean withHeader)
            throws CommandFailure, CallFailure, InterruptedException {
        try {
            try {
                var request = MemberListRequest.newBuilder().setLinearizable(!KvRequests.isSerializable(run.line()));
                return run.client().probe(request.build(), MemberListResponse.class);
            } catch (CallFailure e) {
                if (e.isUnreachable() || !(e.isTransient() || e.lacksV3())) {
                    throw e;
                }
                var local = run.client().probe(MemberListRequest.getDefaultInstance(), MemberListResponse.class);
                run.printer().warn("warning: the list may be out of date (" + e.text() + ")");
                return local;
            }
        } catch (CallFailure e) {
            return HttpStatus.instead(e, run, run.options().endpoints(), http -> http.members(withHeader));
        }
    }

    static ExitCode add(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, Integer.MAX_VALUE, "member name not provided");
        String guesses = run.words().stream()
                .filter(word -> word.toLowerCase(Locale.ROOT).startsWith("http"))
                .map(url -> ", did you mean --peer-urls=" + url)
                .collect(Collectors.joining());
        run.expect(1, 1, "too many arguments" + guesses);
        var request = MemberAddRequest.newBuilder()
                .addAllPeerURLs(peerUrls(run))
                .setIsLearner(run.line().isSet(StandardCommands.LEARNER));
        MemberAddResponse response = run.client().call(request.build(), MemberAddResponse.class);
        long id = response.getMember().getID();
        confirm(run, response, response.getHeader(), id, "added to");
        Printer out = run.printer();
        if (out.format() == Format.SIMPLE) {
            String name = run.words().getFirst();
            String cluster = response.getMembersList().stream()
                    .flatMap(member -> member.getPeerURLsList().stream()
                            .map(url -> (member.getID() == id ? name : member.getName()) + "=" + url))
                    .collect(Collectors.joining(","));
            out.line("\nETCD_NAME=" + GoText.quote(name));
            out.line("ETCD_INITIAL_CLUSTER=" + GoText.quote(cluster));
            out.line("ETCD_INITIAL_ADVERTISE_PEER_URLS=" + GoText.quote(String.join(",", peerUrls(run))));
            out.line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        }
        return ExitCode.OK;
    }

    static ExitCode remove(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        long id = id(run);
        var response =
                run.client().call(MemberRemoveRequest.newBuilder().setID(id).build(), MemberRemoveResponse.class);
        return confirm(run, response, response.getHeader(), id, "removed from");
    }

    static ExitCode update(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        var request = MemberUpdateRequest.newBuilder().setID(id(run)).addAllPeerURLs(peerUrls(run));
        var response = run.client().call(request.build(), MemberUpdateResponse.class);
        return confirm(run, response, response.getHeader(), request.getID(), "updated in");
    }

    static ExitCode promote(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        var request = MemberPromoteRequest.newBuilder().setID(id(run));
        var response = run.client().call(request.build(), MemberPromoteResponse.class);
        return confirm(run, response, response.getHeader(), request.getID(), "promoted in");
    }

    static ExitCode moveLeader(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        run.expect(1, 1, "move-leader command needs 1 argument");
        long target = GoText.number(run.words().getFirst(), 16, false, ExitCode.BAD_USAGE, "%s");
        List<String> endpoints = run.options().endpoints();
        CallFailure failure = null;
        for (String endpoint : endpoints) {
            StatusResponse status;
            try {
                status = run.client(endpoint).call(StatusRequest.getDefaultInstance(), StatusResponse.class);
            } catch (CallFailure e) {
                failure = e;
                continue;
            }
            if (status.getLeader() == status.getHeader().getMemberId()) {
                var request = MoveLeaderRequest.newBuilder().setTargetID(target);
                var response = run.client(endpoint).call(request.build(), MoveLeaderResponse.class);
                String text = "Leadership transferred from " + Long.toHexString(status.getLeader()) + " to "
                        + Long.toHexString(target);
                run.printer().confirmation(response, response.getHeader(), text);
                return ExitCode.OK;
            }
        }
        if (failure != null) {
            throw failure;
        }
        throw Invocation.usage("no leader endpoint given at [" + String.join(" ", endpoints) + "]");
    }

    /// @param action `VALIDATE`, `ENABLE` or `CANCEL`
    static ExitCode downgrade(Invocation run, String action) throws CommandFailure, CallFailure, InterruptedException {
        int count = action.equals("CANCEL") ? 0 : 1;
        run.expect(count, Integer.MAX_VALUE, "TARGET_VERSION not provided");
        run.expect(count, count, "too many arguments");
        var request = DowngradeRequest.newBuilder()
                .setAction(DowngradeRequest.DowngradeAction.valueOf(action))
                .setVersion(count == 0 ? "" : GoText.requireText(run.words().getFirst(), "the version"));
        var response = run.client().call(request.build(), DowngradeResponse.class);
        String text =
                "Downgrade " + action.toLowerCase(Locale.ROOT) + " success, cluster version " + response.getVersion();
        run.printer().confirmation(response, response.getHeader(), text);
        return ExitCode.OK;
    }

    private static ExitCode confirm(Invocation run, Message response, ResponseHeader header, long id, String change) {
        String text = String.format("Member %16x %s cluster %16x", id, change, header.getClusterId());
        run.printer().confirmation(response, header, text);
        return ExitCode.OK;
    }

    private static long id(Invocation run) throws CommandFailure {
        run.expect(1, 1, "member ID is not provided");
        return GoText.number(
                run.words().getFirst(), 16, false, ExitCode.BAD_USAGE, "bad member ID arg (%s), expecting ID in Hex");
    }

    private static List<String> peerUrls(Invocation run) throws CommandFailure {
        String urls = GoText.requireText(run.line().text(StandardCommands.PEER_URLS), "--peer-urls");
        if (urls.isEmpty()) {
            throw Invocation.usage("member peer urls not provided");
        }
        return List.of(urls.split(",", -1));
    }

    private static List<String> row(Member member) {
        return List.of(
                Long.toHexString(member.getID()),
                member.getName().isEmpty() ? "unstarted" : "started",
                member.getName(),
                String.join(",", member.getPeerURLsList()),
                String.join(",", member.getClientURLsList()),
                String.valueOf(member.getIsLearner()));
    }

    private static void fields(Printer out, Member member) {
        out.unsigned("ID", member.getID());
        out.quoted("Name", member.getName());
        member.getPeerURLsList().forEach(url -> out.quoted("PeerURL", url));
        member.getClientURLsList().forEach(url -> out.quoted("ClientURL", url));
        out.field("IsLearner", member.getIsLearner());
        out.line("");
    }

    static List<MemberInfo> infos(List<Member> members) {
        return members.stream()
                .map(member -> new MemberInfo(
                        member.getID(),
                        member.getName(),
                        member.getPeerURLsList(),
                        member.getClientURLsList(),
                        member.getIsLearner()))
                .toList();
    }
}
