package io.muster.etcdctl.v3;

import io.muster.client.ClusterUnavailable;
import io.muster.client.CommandFailure;
import io.muster.client.HttpRequest;
import io.muster.grpc.Code;
import io.muster.grpc.v3.RangeRequest;
import io.muster.grpc.v3.RangeResponse;

/// The result of a linearizable read. A member that serves one has a quorum, and has applied every write that was
/// acknowledged before.
public sealed interface QuorumCheck {
    record Confirmed() implements QuorumCheck {}

    record Failed(String reason) implements QuorumCheck {}

    /// The endpoint does not serve v3 reads.
    record Unsupported() implements QuorumCheck {}

    /// Reads through the v3 API.
    ///
    /// @throws CallFailure when the endpoint is unreachable
    static QuorumCheck byV3(Invocation run) throws CommandFailure, CallFailure, InterruptedException {
        try {
            run.client()
                    .probe(
                            RangeRequest.newBuilder()
                                    .setKey(GoText.bytes("health"))
                                    .setCountOnly(true)
                                    .build(),
                            RangeResponse.class);
            return new Confirmed();
        } catch (CallFailure e) {
            if (e.lacksV3() || e.code() == Code.FAILED_PRECONDITION) {
                return new Unsupported();
            }
            if (e.isUnreachable() || e.isOfLogin()) {
                throw e;
            }
            return new Failed(e.text());
        }
    }

    /// Reads through the v2 API, where a read without a quorum is a server error.
    static QuorumCheck byV2(Invocation run) throws CommandFailure {
        try {
            run.options()
                    .cluster(run.options().endpoints())
                    .ask(HttpRequest.get("/v2/keys/_muster/health?quorum=true"));
            return new Confirmed();
        } catch (ClusterUnavailable e) {
            return new Failed(e.lastError());
        }
    }
}
