package io.muster.api.v3.recipes;

import static io.muster.api.v3.TestClient.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.api.v3.TestClient;
import io.muster.api.v3.TestStream;
import io.muster.api.v3.call.V3Reply;
import io.muster.api.v3.watch.ManualMember;
import io.muster.grpc.v3.CampaignRequest;
import io.muster.grpc.v3.CampaignResponse;
import io.muster.grpc.v3.LeaderKey;
import io.muster.grpc.v3.LeaderRequest;
import io.muster.grpc.v3.LeaderResponse;
import io.muster.grpc.v3.ProclaimRequest;
import io.muster.grpc.v3.ProclaimResponse;
import io.muster.grpc.v3.ResignRequest;
import io.muster.grpc.v3.ResignResponse;
import io.muster.mvcc.api.Result;
import io.muster.mvcc.api.V3Error;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class V3ElectionServiceTest {
    private static final LeaderRequest ELECTION =
            LeaderRequest.newBuilder().setName(bytes("boss")).build();

    private final ManualMember member = new ManualMember();
    private final TestClient client = member.client;

    @Test
    void successorLeadsAfterResignation() {
        assertEquals(new V3Error(V3Error.Code.UNKNOWN, "election: no leader"), client.error(ELECTION));
        long lease = client.grant(60);
        LeaderKey first = lead(lease, "one");
        assertEquals(
                LeaderKey.newBuilder()
                        .setName(bytes("boss"))
                        .setKey(bytes("boss/" + Long.toHexString(lease)))
                        .setRev(2)
                        .setLease(lease)
                        .build(),
                first);
        var second = client.start(campaign(0, "two"), CampaignResponse.class);
        assertFalse(second.isDone());
        assertEquals("one@3", text(client.call(ELECTION, LeaderResponse.class)));
        resign(first);
        assertEquals(Result.of(3L), second.join().map(won -> won.getLeader().getRev()));
        assertEquals("two@4", text(client.call(ELECTION, LeaderResponse.class)));
        assertEquals(
                "election: not leader",
                client.error(proclamation(first, "late")).text());
    }

    @Test
    void repeatedCampaignWritesOnlyANewValue() {
        LeaderKey leader = lead(0, "one");
        assertEquals(leader, lead(leader.getLease(), "one"));
        assertEquals(leader, lead(leader.getLease(), "two"));
        assertEquals("two@3", text(client.call(ELECTION, LeaderResponse.class)));
    }

    @Test
    void campaignTakesAValueAsLargeAsAPut() {
        String large = "x".repeat(1_400_000);
        LeaderKey leader = lead(0, large + "1");
        assertEquals(leader, lead(leader.getLease(), large + "1"));
        assertEquals(leader, lead(leader.getLease(), large + "2"));
        assertEquals("2@3", text(client.call(ELECTION, LeaderResponse.class)).replace(large, ""));
    }

    @Test
    void oldLeaderKeyDoesNotResignANewTerm() {
        LeaderKey old = lead(0, "one");
        resign(old);
        lead(old.getLease(), "two");
        resign(old);
        assertEquals("two@4", text(client.call(ELECTION, LeaderResponse.class)));
    }

    @Test
    void candidateWhoseKeyIsGoneDoesNotWin() {
        lead(0, "one");
        var second = client.start(campaign(0, "two"), CampaignResponse.class);
        member.delete("boss/", "boss0");
        assertEquals(new V3Error(V3Error.Code.UNKNOWN, "election: not leader").result(), second.join());
    }

    @Test
    void leaderKeyIsRequired() {
        assertEquals(
                "\"leader\" field must be provided",
                client.error(ProclaimRequest.getDefaultInstance()).text());
        assertEquals(
                "\"leader\" field must be provided",
                client.error(ResignRequest.getDefaultInstance()).text());
    }

    @Test
    void observerSeesEachLeaderAndProclamation() {
        var observer = observe();
        LeaderKey first = lead(0, "one");
        var _ = client.start(campaign(0, "two"), CampaignResponse.class);
        client.call(proclamation(first, "news"), ProclaimResponse.class);
        resign(first);
        assertEquals(List.of("one@2", "news@4", "two@5"), received(observer));
        observer.close();
        member.run();
        assertEquals(0, member.metric("watch_stream"));
    }

    @Test
    void slowObserverGetsTheNewestValueAfterCompaction() {
        LeaderKey leader = lead(0, "one");
        var observer = observe();
        observer.setReady(false);
        client.call(proclamation(leader, "two"), ProclaimResponse.class);
        member.log.bySnapshot(() -> {
            client.call(proclamation(leader, "three"), ProclaimResponse.class);
            member.compact(client.put("other", "v"));
        });
        member.run();
        assertEquals(List.of("one@2"), received(observer));
        observer.setReady(true);
        member.run();
        assertEquals(List.of("two@3", "three@5"), received(observer));
    }

    @Test
    void observerFollowsALongKeyWithoutKeepingIt() {
        String key = "boss/" + "x".repeat(1000);
        client.put(key + "1", "one");
        client.put(key + "2", "two");
        var observer = observe();
        var sent = new WeakReference<>(observer.drain().getFirst().getKv());
        for (int i = 0; i < 20 && !sent.refersTo(null); i++) {
            System.gc();
        }
        assertTrue(sent.refersTo(null));

        client.put(key + "2", "waiting");
        client.put(key + "1", "news");
        member.delete(key + "1", "");
        assertEquals(List.of("news@5", "waiting@6"), received(observer));
    }

    @Test
    void observerGetsLargeValuesFromTheStore() {
        String large = "x".repeat(1_000_000);
        LeaderKey leader = lead(0, large);
        List<V3Reply<LeaderResponse>> replies = new ArrayList<>();
        var observer = client.open(LeaderRequest.class, LeaderResponse.class);
        observer.divert(replies::add);
        observer.request(ELECTION);
        member.log.bySnapshot(() -> List.of(large + "2", large + "3", "small")
                .forEach(value -> client.call(proclamation(leader, value), ProclaimResponse.class)));
        member.run();

        assertTrue(replies.stream().allMatch(reply -> reply.outline().heapBytes() < 1000));
        assertEquals(
                List.of("@2", "2@3", "3@4", "small@5"),
                replies.stream()
                        .map(reply -> text(reply.takeWhole()).replace(large, ""))
                        .toList());
    }

    @Test
    void observerFindsItsLeaderInAHugeRevision() {
        for (int i = 0; i < 10; i++) {
            client.put("boss/" + (9 - i) + "x".repeat(500_000), "value" + i);
        }
        client.put("boss/z", "last");
        var observer = observe();
        member.delete("boss/", "boss/z");
        assertEquals(List.of("value0@12", "last@13"), received(observer));
    }

    private TestStream<LeaderRequest, LeaderResponse> observe() {
        var observer = client.open(LeaderRequest.class, LeaderResponse.class);
        observer.request(ELECTION);
        observer.halfClose();
        return observer;
    }

    private LeaderKey lead(long lease, String value) {
        return client.call(campaign(lease, value), CampaignResponse.class).getLeader();
    }

    private void resign(LeaderKey leader) {
        client.call(ResignRequest.newBuilder().setLeader(leader).build(), ResignResponse.class);
    }

    private static CampaignRequest campaign(long lease, String value) {
        return CampaignRequest.newBuilder()
                .setName(ELECTION.getName())
                .setLease(lease)
                .setValue(bytes(value))
                .build();
    }

    private static ProclaimRequest proclamation(LeaderKey leader, String value) {
        return ProclaimRequest.newBuilder()
                .setLeader(leader)
                .setValue(bytes(value))
                .build();
    }

    private static List<String> received(TestStream<LeaderRequest, LeaderResponse> observer) {
        return observer.drain().stream().map(V3ElectionServiceTest::text).toList();
    }

    private static String text(LeaderResponse response) {
        return response.getKv().getValue().toStringUtf8() + "@"
                + response.getHeader().getRevision();
    }
}
