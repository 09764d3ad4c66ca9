package io.muster.etcdctl.undelete;

import com.google.protobuf.Message;
import io.muster.etcdctl.migrate.V3Calls;
import io.muster.etcdctl.migrate.V3Calls.Reply;
import io.muster.grpc.Code;
import java.time.Duration;

/// Repeats v3 calls through a change of the leader. The caller must tolerate that a write is sent twice.
public final class V3Requests {
    private static final int ATTEMPTS = 4;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final V3Calls calls;
    private long lostResponses;

    public V3Requests(V3Calls calls) {
        this.calls = calls;
    }

    /// The response to a request that the rest of the run depends on.
    public <A extends Message> A require(Message request, Class<A> type) throws KeyspaceFailure, InterruptedException {
        return switch (send(request)) {
            case Reply.Response(Message message) -> type.cast(message);
            case Reply.Failed failed -> throw new KeyspaceFailure(failed.text());
        };
    }

    /// The response, or a refusal that may depend on the keys of the request.
    Reply send(Message request) throws KeyspaceFailure, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            Reply reply = calls.call(request);
            if (!(reply instanceof Reply.Failed failed) || concernsKeys(failed)) {
                return reply;
            }
            lostResponses += failed.outcomeUnknown() ? 1 : 0;
            if (attempt == ATTEMPTS || !isTemporary(failed)) {
                throw new KeyspaceFailure(failed.text());
            }
            Thread.sleep(PAUSE);
        }
    }

    /// The number of requests so far that may have been applied without a response.
    long lostResponses() {
        return lostResponses;
    }

    static boolean isTooLarge(Reply.Failed failed) {
        return failed.text().contains("request is too large") || failed.text().contains("larger than max");
    }

    static boolean hasTooManyOps(Reply.Failed failed) {
        return failed.text().contains("too many operations");
    }

    private static boolean concernsKeys(Reply.Failed failed) {
        return failed.code() == Code.PERMISSION_DENIED
                || failed.code() == Code.NOT_FOUND
                || isTooLarge(failed)
                || hasTooManyOps(failed);
    }

    private static boolean isTemporary(Reply.Failed failed) {
        return failed.outcomeUnknown()
                || failed.code() == Code.UNAVAILABLE
                || failed.text().contains("too many requests");
    }
}
