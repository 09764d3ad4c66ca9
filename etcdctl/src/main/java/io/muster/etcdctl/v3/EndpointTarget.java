package io.muster.etcdctl.v3;

import io.muster.client.CommandFailure;
import io.muster.client.ExitCode;
import io.muster.grpc.v3.StatusRequest;
import io.muster.grpc.v3.StatusResponse;
import io.muster.keyspace.membership.ClientUrls;
import io.muster.keyspace.membership.MemberInfo;
import java.util.List;

/// An endpoint of a command that asks each one separately.
sealed interface EndpointTarget {
    String url();

    /// A client for the endpoint, which the invocation closes.
    V3Client connect(Invocation run) throws CommandFailure, CallFailure, InterruptedException;

    /// The members' endpoints. A shared URL stands only for a member that has no other.
    static List<EndpointTarget> of(List<MemberInfo> members) {
        ClientUrls urls = new ClientUrls(members);
        return members.stream()
                .<EndpointTarget>flatMap(
                        member -> urls.mostSpecific(member).stream().map(url -> new OfMember(url, member, urls)))
                .toList();
    }

    /// From `--endpoints`: whoever responds is meant.
    record Given(String url) implements EndpointTarget {
        @Override
        public V3Client connect(Invocation run) throws CommandFailure {
            return run.client(url);
        }
    }

    /// From the member list: only that member counts.
    record OfMember(String url, MemberInfo member, ClientUrls urls) implements EndpointTarget {
        @Override
        public V3Client connect(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
            for (int attempt = 1; ; attempt++) {
                // A balancer chooses a member for each connection.
                V3Client client = run.separateClient(url);
                long responder = responder(run, client);
                if (responder == member.id() || (responder == 0 && !urls.isShared(url))) {
                    return client;
                }
                client.close();
                if (responder == 0 || attempt >= urls.attempts(member, url)) {
                    throw Invocation.failure(
                            ExitCode.BAD_ARGUMENTS,
                            responder == 0
                                    ? ClientUrls.ANONYMOUS
                                    : ClientUrls.otherResponder(Long.toHexString(responder), member));
                }
            }
        }

        // 0 if it does not tell.
        private long responder(Invocation run, V3Client client)
                throws CommandFailure, CallFailure, InterruptedException {
            try {
                return client.probe(StatusRequest.getDefaultInstance(), StatusResponse.class)
                        .getHeader()
                        .getMemberId();
            } catch (CallFailure e) {
                if (!e.lacksV3() && !e.deniesAccess()) {
                    throw e;
                }
                return new HttpStatus(
                                run.options().cluster(List.of(url)),
                                run.options().commandTimeout())
                        .memberId();
            }
        }
    }
}
