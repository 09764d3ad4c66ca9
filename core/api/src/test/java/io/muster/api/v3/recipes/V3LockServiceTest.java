package io.muster.api.v3.recipes;

import static io.muster.api.v3.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.watch.ManualMember;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseGrantResponse;
import io.muster.grpc.v3.LeaseRevokeRequest;
import io.muster.grpc.v3.LeaseRevokeResponse;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.grpc.v3.LockRequest;
import io.muster.grpc.v3.LockResponse;
import io.muster.grpc.v3.UnlockRequest;
import io.muster.grpc.v3.UnlockResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class V3LockServiceTest {
    private final ManualMember member = new ManualMember();
    private final TestClient client = member.client;

    @BeforeEach
    void grantLeases() {
        for (long id = 10; id <= 12; id++) {
            client.call(LeaseGrantRequest.newBuilder().setID(id).setTTL(60).build(), LeaseGrantResponse.class);
        }
    }

    @Test
    void waitersGetTheLockInOrderWithRisingRevisions() {
        assertEquals("job/c@2", outcome(lock(client, 12)));
        var second = lock(client, 10);
        var third = lock(client, 11);
        assertEquals("job/c@4", outcome(lock(client, 12)), "the holder's lease gets the lock again");
        assertFalse(second.isDone());
        client.call(UnlockRequest.newBuilder().setKey(bytes("job/c")).build(), UnlockResponse.class);
        assertEquals("job/a@5", outcome(second));
        assertFalse(third.isDone());
        revoke(10);
        assertEquals("job/b@6", outcome(third));
        assertEquals(0, member.metric("watch_stream"));
    }

    @Test
    void waitsForAKeyThatAClientWroteItself() {
        client.put("job/other", "");
        client.put("jobs/unrelated", "");
        var waiter = lock(client, 10);
        client.put("job/other", "changed");
        assertFalse(waiter.isDone());
        member.delete("job/other", "");
        assertEquals("job/a@6", outcome(waiter));
    }

    // Jepsen's report on etcd 3.4.3
    @Test
    void waiterWhoseKeyIsGoneDoesNotGetTheLock() {
        var _ = lock(client, 10);
        var revoked = lock(client, 11);
        var deleted = lock(client, 12);
        revoke(11);
        assertEquals("UNKNOWN mutex: session is expired", outcome(revoked));
        assertFalse(deleted.isDone());
        member.delete("job/", "job0");
        assertEquals("UNKNOWN mutex: session is expired", outcome(deleted));
    }

    @Test
    void cancelledWaiterLeavesTheQueue() {
        var _ = lock(client, 10);
        TestClient impatient = new TestClient(member);
        var _ = lock(impatient, 11);
        var last = lock(client, 12);
        impatient.disconnect();
        member.run();
        assertEquals(Optional.empty(), client.get("job/b"));
        assertFalse(last.isDone());
        revoke(10);
        assertEquals("job/c@6", outcome(last));
    }

    @Test
    void callThatEndedReleasesOnlyALockThatItTook() {
        TestClient gone = new TestClient(member);
        gone.disconnect();
        var _ = lock(gone, 10);
        assertEquals(Optional.empty(), client.get("job/a"));
        var _ = lock(client, 10);
        var _ = lock(gone, 10);
        assertEquals(Optional.of(""), client.get("job/a"));
    }

    @Test
    void waiterSurvivesACompactedSnapshotAndALostLeader() {
        var _ = lock(client, 10);
        var waiter = lock(client, 11);
        member.log.bySnapshot(() -> {
            revoke(10);
            member.compact(client.put("other", "v"));
            member.log.hasLeader = false;
        });
        member.run();
        assertFalse(waiter.isDone());
        member.log.hasLeader = true;
        member.advance(Duration.ofSeconds(1));
        assertEquals("job/b@5", outcome(waiter));
    }

    @Test
    void waiterBeyondTheWatchLimitFailsAndLeaves() {
        TestClient limited = new ManualMember(8 << 10).client;
        limited.put("job/other", "");
        long lease = limited.grant(60);
        assertTrue(outcome(lock(limited, lease)).contains("v3 watches"));
        assertEquals(Optional.empty(), limited.get("job/" + Long.toHexString(lease)));
    }

    @Test
    void leaseZeroGetsSixtySeconds() {
        String key = client.call(request(0), LockResponse.class).getKey().toStringUtf8();
        var lease = LeaseTimeToLiveRequest.newBuilder().setID(Long.parseLong(key.substring("job/".length()), 16));
        assertEquals(
                60, client.call(lease.build(), LeaseTimeToLiveResponse.class).getGrantedTTL());
    }

    @Test
    void errorsHaveEtcdsCode() {
        assertEquals("UNKNOWN etcdserver: requested lease not found", outcome(lock(client, 99)));
        assertEquals(
                new V3Error(V3Error.Code.UNKNOWN, V3Error.KEY_NOT_PROVIDED.text()),
                client.error(UnlockRequest.getDefaultInstance()));
    }

    private void revoke(long lease) {
        client.call(LeaseRevokeRequest.newBuilder().setID(lease).build(), LeaseRevokeResponse.class);
    }

    private static LockRequest request(long lease) {
        return LockRequest.newBuilder().setName(bytes("job")).setLease(lease).build();
    }

    private static CompletableFuture<Result<LockResponse>> lock(TestClient caller, long lease) {
        return caller.start(request(lease), LockResponse.class);
    }

    private static String outcome(CompletableFuture<Result<LockResponse>> call) {
        assertTrue(call.isDone());
        return switch (call.join()) {
            case Result.Ok<LockResponse>(LockResponse lock) ->
                lock.getKey().toStringUtf8() + "@" + lock.getHeader().getRevision();
            case Result.Failed<LockResponse>(V3Error error) -> error.code() + " " + error.text();
        };
    }
}
