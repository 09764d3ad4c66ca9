package io.muster.keyspace.server.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.muster.grpc.v3.LeaseGrantRequest;
import io.muster.grpc.v3.LeaseTimeToLiveRequest;
import io.muster.grpc.v3.LeaseTimeToLiveResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Every member reports the remaining TTL by the leader's timer.
class LeaseTtlTest {
    private static final long LEASE = 7;
    private static final int TTL = 60;

    private final ScriptedWorld cluster = new ScriptedWorld(1, 3);
    private final Collection<SimulatedMember> members = cluster.world().members();

    @Test
    void leaseHasItsTtlAgainOnAllMembersAfterALongerOutage() {
        grant();
        members.forEach(SimulatedMember::kill);
        cluster.runFor(TTL + 10);
        members.forEach(this::start);
        var _ = cluster.leader();
        cluster.runFor(10);

        members.forEach(member -> assertTtl(TTL - 10, member));
    }

    @Test
    void restartedFollowerReportsTheTimeThatANewLeaderHasAdded() {
        grant();
        cluster.runFor(30);
        cluster.makeLeader(cluster.follower().id());
        cluster.runFor(10);
        SimulatedMember follower = cluster.follower();
        follower.kill();
        start(follower);

        // The stamp is 40 s old, and the follower's timer has just started.
        assertTtl(TTL - 10, follower);
    }

    @Test
    void requestToAFailedLeaderIsRepeatedToItsSuccessor() {
        grant();
        cluster.runFor(30);
        SimulatedMember follower = cluster.follower();
        cluster.leader().kill();
        long old = follower.member().status().leaderId();

        var asked = cluster.await(follower.member().v3().leaderTtl(LEASE));

        assertInstanceOf(Result.Ok.class, asked);
        assertTrue(follower.member().status().leaderId() != old);
        assertTtl(TTL, follower);
    }

    @Test
    void newLeaderReportsTheWholeTtlBeforeItsNextTick() {
        grant();
        cluster.runFor(30);
        SimulatedMember next = cluster.follower();
        cluster.makeLeader(next.id());

        assertTtl(TTL, next);
    }

    @Test
    void memberWithoutALeaderReportsNoTtl() {
        grant();
        SimulatedMember survivor = cluster.follower();
        members.stream().filter(member -> member.id() != survivor.id()).forEach(SimulatedMember::kill);

        assertEquals(
                V3Error.NO_LEADER.result(), cluster.await(survivor.member().v3().leaderTtl(LEASE)));
        assertEquals(V3Error.NO_LEADER.result(), call(survivor, request(LEASE)));
    }

    @Test
    void followerUsesItsOwnTimerIfTheLeaderCannotBeAsked() {
        members.forEach(member -> member.supportUpTo(4));
        grant();
        cluster.runFor(20);

        assertTtl(TTL - 20, cluster.follower());
    }

    @Test
    void missingLeaseNeedsNoServicesOnTheLeader() {
        cluster.start(1, 2, 3);
        var _ = cluster.leader();
        cluster.runFor(5);

        assertEquals(-1, ttl(cluster.follower(), LEASE));
    }

    private void grant() {
        List.copyOf(members).forEach(this::start);
        var _ = cluster.leader();
        cluster.runFor(5);
        var request = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL).build();
        assertInstanceOf(Result.Ok.class, call(cluster.leader(), request));
    }

    private void start(SimulatedMember member) {
        member.start();
        cluster.await("the start", member::isUp);
        var _ = cluster.world().v3().servicesOf(member);
    }

    private void assertTtl(long about, SimulatedMember member) {
        long ttl = ttl(member, LEASE);
        assertTrue(ttl <= about && ttl >= about - 3, "member " + member.id() + " reports " + ttl + " s");
    }

    private long ttl(SimulatedMember member, long lease) {
        Result.Ok<?> ok = assertInstanceOf(Result.Ok.class, call(member, request(lease)));
        return assertInstanceOf(LeaseTimeToLiveResponse.class, ok.value()).getTTL();
    }

    private Result<? extends Message> call(SimulatedMember member, Message request) {
        var result = new CompletableFuture<Result<? extends Message>>();
        cluster.world().v3().servicesOf(member).call(request, result::complete);
        return cluster.await(result);
    }

    private static LeaseTimeToLiveRequest request(long lease) {
        return LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    }
}
