package io.muster.mvcc.check;

import static io.muster.mvcc.check.WrittenHistory.response;

import com.google.protobuf.Message;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseKeepAliveRequest;
import io.muster.grpc.v3.LeaseKeepAliveResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.mvcc.api.V3Error;
import org.junit.jupiter.api.Test;

class LeaseCheckTest {
    private static final Message RENEW =
            LeaseKeepAliveRequest.newBuilder().setID(7).build();
    private static final Message REVOKE =
            LeaseRevokeRequest.newBuilder().setID(7).build();

    // The lease must live until second 15.
    private final WrittenHistory history = new WrittenHistory()
            .call(
                    0,
                    0,
                    LeaseGrantRequest.newBuilder().setID(7).setTTL(10).build(),
                    response(LeaseGrantResponse.newBuilder(), 1, "ID: 7 TTL: 10"))
            .write(1, "a=1@7", "b=1@7")
            .call(5, 6, RENEW, renewed(10));

    @Test
    void keysMayExpireAfterTheTtl() {
        history.revision("-a", "-b")
                .write(15, "c=2")
                .call(16, 16, RENEW, renewed(0))
                .assertViolations();
    }

    @Test
    void anExpiryThatIgnoresARenewalIsFound() {
        history.revision("-a", "-b").write(14, "c=2").assertViolations("a lease ended early");
    }

    @Test
    void aLiveLeaseMustBeFound() {
        history.call(13, 14, RENEW, renewed(0))
                .rejected(14, REVOKE, V3Error.LEASE_NOT_FOUND)
                .assertViolations("a rejection has no reason", "a lease ended early");
    }

    @Test
    void keysMustExpireTogether() {
        history.revision("-a").revision("-b").assertViolations("no request explains a revision");
    }

    @Test
    void anUnansweredRevocationMayEndALease() {
        history.unanswered(7, REVOKE).revision("-a", "-b").write(8, "c=2").assertViolations();
    }

    @Test
    void aRevokedLeaseStaysRevoked() {
        history.revision("-a", "-b")
                .call(7, 8, REVOKE, response(LeaseRevokeResponse.newBuilder(), 3, ""))
                .assertViolations();
        history.call(9, 9, RENEW, renewed(10))
                .assertViolations("a lease ended early", "a lease was renewed after its end");
    }

    @Test
    void keysThatSurviveARevocationAreFound() {
        history.call(7, 8, REVOKE, response(LeaseRevokeResponse.newBuilder(), 2, ""))
                .assertViolations("a revoked lease has keys");
    }

    private static Message renewed(long ttl) {
        return response(LeaseKeepAliveResponse.newBuilder(), 2, "ID: 7 TTL: " + ttl);
    }
}
