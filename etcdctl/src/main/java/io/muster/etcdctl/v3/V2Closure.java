package io.muster.etcdctl.v3;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.client.HttpRequest;
import io.muster.grpc.V2Report;
import io.muster.grpc.v3.AuthEnableRequest;
import io.muster.grpc.v3.AuthEnableResponse;
import io.muster.grpc.v3.Member;
import io.muster.grpc.v3.MemberListRequest;
import io.muster.grpc.v3.MemberListResponse;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import io.muster.keyspace.wire.ApiUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Enables v3 authentication for a user who has not chosen an API, and fails unless v2 is closed on every member.
///
/// Muster answers with the [V2Report] that [CommandRetries] asks for. Other servers are asked by HTTP.
///
/// @param members empty if they could not be listed
/// @param lacksV2 whether all members are of a version of etcd without v2
record V2Closure(Invocation run, List<Member> members, boolean lacksV2) {
    // The member waits for the others.
    private static final Duration POLL_TIME = Duration.ofSeconds(15);

    /// Reads what will need credentials afterwards.
    static V2Closure prepare(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        try {
            List<Member> members = run.client()
                    .call(MemberListRequest.getDefaultInstance(), MemberListResponse.class)
                    .getMembersList();
            var status = run.client().call(StatusRequest.getDefaultInstance(), StatusResponse.class);
            // The storage version follows the oldest member.
            String oldest = members.size() == 1 ? status.getVersion() : status.getStorageVersion();
            return new V2Closure(run, members, new ApiUse(oldest, List.of()).isAtLeast3(6));
        } catch (CallFailure e) {
            if (e.isUnreachable() || e.isOfLogin()) {
                throw e;
            }
            return new V2Closure(run, List.of(), false);
        }
    }

    void enable() throws CommandFailure, CallFailure, InterruptedException {
        var request = AuthEnableRequest.getDefaultInstance();
        Duration timeout = run.options().commandTimeout().plus(POLL_TIME);
        Optional<V2Report> sent = V2Report.read(run.client().call(request, AuthEnableResponse.class, timeout));
        if (sent.isEmpty() && lacksV2) {
            return;
        }
        V2Report report = sent.isPresent() ? sent.get() : askMembers();
        List<String> faults = new ArrayList<>();
        if (!report.open().isEmpty()) {
            faults.add("the v2 API is still open to everybody on " + String.join(", ", report.open())
                    + "; enable authentication there too and remove the role guest (ETCDCTL_API=2), or start the"
                    + " members with --enable-v2=false");
        }
        if (!report.unchecked().isEmpty()) {
            faults.add("the v2 API could not be checked on " + String.join(", ", report.unchecked())
                    + "; make sure that GET /v2/keys fails there, or repeat this command with --user root once all"
                    + " members respond");
        }
        if (!faults.isEmpty()) {
            throw Invocation.failure(
                    ExitCode.BAD_ARGUMENTS,
                    "v3 authentication is now enabled, but " + String.join(". Also, ", faults)
                            + ". With ETCDCTL_API=3, this is no error");
        }
    }

    private V2Report askMembers() throws CommandFailure {
        List<String> open = new ArrayList<>();
        List<String> unchecked = new ArrayList<>(members.isEmpty() ? List.of("any member") : List.of());
        var listed = new ClientUrls(MembershipCommands.infos(members));
        for (MemberInfo member : listed.members()) {
            // A single member is also behind the endpoints. One without a name has never started.
            List<String> urls =
                    new ArrayList<>(members.size() == 1 ? run.options().endpoints() : List.of());
            urls.addAll(listed.mostSpecific(member));
            Optional<Boolean> isOpen = member.name().isEmpty() ? Optional.of(false) : isOpen(urls);
            if (isOpen.isEmpty()) {
                unchecked.add(member.name());
            } else if (isOpen.get()) {
                open.add(member.name());
            }
        }
        return new V2Report(open, unchecked);
    }

    private Optional<Boolean> isOpen(List<String> urls) {
        for (String url : urls) {
            try {
                var response = run.options().cluster(List.of(url), null).ask(HttpRequest.get("/v2/auth/enable"));
                if (response.status() == 200 || response.status() == 404) {
                    return Optional.of(
                            response.status() == 200 && !response.text().contains("true"));
                }
            } catch (ClusterUnavailable | CommandFailure e) {
                // Another URL may respond.
            }
        }
        return Optional.empty();
    }
}
