package io.muster.keyspace.server.succession;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.common.etcd.ClusterSecret;
import io.muster.common.heartbeat.ClusterHeartbeat;
import io.muster.common.secret.SecretRing;
import io.muster.host.loop.SimulatedProcess;
import io.muster.host.loop.Timeline;
import io.muster.keyspace.condition.ConditionList;
import io.muster.keyspace.server.succession.HeartbeatReading.Present;
import io.muster.keyspace.server.succession.HeartbeatStore.Content;
import io.muster.keyspace.server.succession.LocalMember.Obstacle;
import io.muster.keyspace.server.succession.LocalMember.Role;
import io.muster.keyspace.wire.Diagnosis.Problem;
import io.muster.member.backup.Supersession;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The heartbeats of running members, in simulated time.
class HeartbeatJobTest {
    private static final HeartbeatTiming TIMING = new HeartbeatTiming(Duration.ofMinutes(1));
    private static final ClusterSecret SECRET = ClusterSecret.generate(new SecureRandom());
    private static final ClusterSecret NEXT_SECRET = ClusterSecret.generate(new SecureRandom());
    private static final long OLD = 11;
    private static final long NEW = 12;

    private final Timeline timeline = new Timeline();
    private final Random random = new Random(1);
    private final List<Supersession> target = new ArrayList<>();
    private final Node outsider = new Node(0, Role.DETACHED);
    private Content stored = new Content("", "0");
    private int writes;

    private final class Node implements LocalMember, HeartbeatStore {
        final long history;
        final ConditionList conditions = new ConditionList(timeline::nanos);
        final HeartbeatRegister register = HeartbeatRegister.of(this, () -> this.secrets);
        final HeartbeatJob job;
        SecretRing secrets = new SecretRing(List.of(SECRET));
        Role role;
        String url = "https://a:2380";
        long index = 100;
        boolean quorum = true;
        boolean complete = true;
        boolean reachesStore = true;
        boolean mayWrite = true;
        boolean reachesTarget = true;
        Optional<Obstacle> obstacle = Optional.empty();
        Runnable duringConfirmation = () -> {};

        Node(long history, Role role) {
            this.history = history;
            this.role = role;
            this.job = new HeartbeatJob(
                    this,
                    new SimulatedProcess(timeline, random, () -> {}),
                    new HeartbeatJob.Setup(
                            register,
                            () -> reachesTarget
                                    ? CompletableFuture.completedFuture(List.copyOf(target))
                                    : new CompletableFuture<>(),
                            TIMING.restoreAfter(),
                            () -> Instant.EPOCH.plusNanos(timeline.nanos())));
        }

        @Override
        public Role role() {
            return role;
        }

        @Override
        public long history() {
            return history;
        }

        @Override
        public CompletableFuture<Optional<Confirmed>> confirm() {
            duringConfirmation.run();
            return CompletableFuture.completedFuture(
                    Optional.of(new Confirmed(7, index, 3, List.of(url), List.of(url), obstacle, complete))
                            .filter(_ -> quorum));
        }

        @Override
        public ConditionList conditions() {
            return conditions;
        }

        @Override
        public String name() {
            return "the store";
        }

        @Override
        public CompletableFuture<Content> read() {
            return reachesStore
                    ? CompletableFuture.completedFuture(stored)
                    : CompletableFuture.failedFuture(new IOException("connection refused"));
        }

        @Override
        public CompletableFuture<Optional<Content>> replace(Content before, String text) {
            if (!mayWrite) {
                return CompletableFuture.failedFuture(new IOException("denied"));
            }
            if (!before.equals(stored)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            stored = new Content(text, Integer.toString(++writes));
            return CompletableFuture.completedFuture(Optional.of(stored));
        }

        String findings() {
            return conditions.current().stream().map(Problem::line).collect(Collectors.joining("\n"));
        }

        boolean hasError() {
            return conditions.current().stream().anyMatch(Problem::error);
        }

        boolean isOut() {
            return job.superseded().isDone();
        }
    }

    @Test
    void idleLeaderRenewsSeveralTimesPerPeriodAndFollowersDoNot() {
        Node leader = start(OLD, Role.LEADER);
        Node follower = start(OLD, Role.FOLLOWER);
        follower.url = "https://b:2380";

        pass(TIMING.restoreAfter());

        assertTrue(writes >= 4 && writes <= 7, writes + " writes");
        assertEquals(List.of(leader.url), heartbeat().peerUrls());
        assertTrue(heartbeat().restorable());
        assertEquals("", leader.findings() + follower.findings());
    }

    @Test
    void machinesThatHaveWaitedToRestoreAreReportedForAWhile() {
        Node leader = start(OLD, Role.LEADER);
        pass(TIMING.watch());
        var found = (HeartbeatReading.Present) outsider.register.read().join();
        var _ = outsider.register
                .replace(found, found.heartbeat().withWaiting(List.of("https://staging:2380")))
                .join();

        pass(TIMING.renewal().multipliedBy(2));
        assertTrue(leader.findings().contains("https://staging:2380"), leader::findings);

        pass(TIMING.restoreAfter());
        assertEquals("", leader.findings());
    }

    @Test
    void nobodyRenewsWithoutAQuorum() {
        Node leader = start(OLD, Role.LEADER);
        Node follower = start(OLD, Role.FOLLOWER);
        start(OLD, Role.DETACHED);
        pass(TIMING.watch());
        Content before = stored;

        leader.quorum = false;
        follower.quorum = false;
        pass(TIMING.restoreAfter());

        assertEquals(before, stored);
        assertTrue(leader.job.age().compareTo(TIMING.restoreAfter()) >= 0);
    }

    @Test
    void followerRenewsForALeaderThatCannotAndTheLeaderReportsThat() {
        Node leader = start(OLD, Role.LEADER);
        start(OLD, Role.FOLLOWER);
        pass(TIMING.watch());

        leader.reachesStore = false;
        int before = writes;
        pass(TIMING.restoreAfter());

        assertTrue(writes >= before + 2, writes + " writes");
        assertTrue(leader.findings().contains("cannot read the heartbeat in the store: connection refused"));
        leader.reachesStore = true;
        pass(TIMING.renewal());
        assertEquals("", leader.findings());
    }

    @Test
    void restartedLeaderFindsOutAtOnceThatItMayNotWrite() {
        stopAfterHeartbeat(start(OLD, Role.LEADER));

        Node leader = start(OLD, Role.LEADER);
        leader.mayWrite = false;
        pass(Duration.ofSeconds(1));

        assertTrue(leader.findings().contains("cannot renew the heartbeat in the store: denied"));
    }

    @Test
    void claimBetweenAReadAndAWriteIsNotOverwritten() {
        Node leader = start(OLD, Role.LEADER);
        pass(TIMING.watch());
        leader.reachesTarget = false;
        leader.index++;
        leader.url = "https://moved:2380";

        leader.duringConfirmation = this::claim;
        pass(TIMING.watch());

        assertTrue(leader.isOut());
        assertEquals(NEW, heartbeat().history());
    }

    @Test
    void eitherPlaceStopsAMemberWithoutAQuorumWhileTheOtherOneFails() {
        stopAfterHeartbeat(start(OLD, Role.LEADER));
        Node byRegister = start(OLD, Role.DETACHED);
        byRegister.reachesTarget = false;
        Node byTarget = start(OLD, Role.DETACHED);
        byTarget.reachesStore = false;
        Node successor = start(NEW, Role.DETACHED);
        pass(TIMING.restoreAfter());
        assertFalse(byRegister.isOut() || byTarget.isOut());

        claim();
        target.add(new Supersession(OLD, NEW));
        pass(TIMING.notice());

        assertTrue(byRegister.isOut() && byTarget.isOut());
        assertFalse(successor.isOut());
    }

    @Test
    void recordWithoutTheSecretStopsNobodyAndIsNotPassedOn() {
        Node leader = start(OLD, Role.LEADER);
        pass(TIMING.watch());
        Present before = present();
        outsider.secrets = new SecretRing(List.of(NEXT_SECRET));
        var _ = outsider.register.replace(before, before.heartbeat().succeededBy(NEW, 1, List.of(), List.of()));
        outsider.secrets = leader.secrets;

        pass(TIMING.restoreAfter());

        assertFalse(leader.isOut());
        assertEquals(List.of(), heartbeat().superseded());
    }

    @Test
    void lostOrOutdatedRegisterGetsTheSupersededHistoriesAgain() {
        Node old = start(OLD, Role.LEADER);
        stopAfterHeartbeat(old);
        Content backup = stored;
        target.add(new Supersession(OLD, NEW));
        start(NEW, Role.LEADER);

        for (Content content : List.of(new Content("", "0"), backup)) {
            stored = content;
            pass(TIMING.renewal());

            assertEquals(NEW, heartbeat().history());
            assertEquals(List.of(OLD), heartbeat().superseded());
        }
    }

    @Test
    void operatorsRestoreTakesOverAStaleHeartbeatAndSupersedesNothing() {
        stopAfterHeartbeat(start(OLD, Role.LEADER));

        Node restored = start(NEW, Role.LEADER);
        pass(TIMING.renewal());
        assertTrue(restored.findings().contains("still has the heartbeat of cluster 7"));
        pass(TIMING.restoreAfter());

        assertEquals(NEW, heartbeat().history());
        assertEquals(List.of(), heartbeat().superseded());
        assertEquals("", restored.findings());
    }

    @Test
    void secondLiveClusterReportsAnErrorAndWritesNothing() {
        Node first = start(OLD, Role.LEADER);
        pass(TIMING.watch());
        Node restored = start(NEW, Role.LEADER);
        Node fromOldDisks = start(OLD, Role.LEADER);
        for (Node second : List.of(restored, fromOldDisks)) {
            second.url = "https://copy:2380";
            second.index = 50;
        }

        for (int i = 0; i < 20; i++) {
            pass(TIMING.watch());
            assertEquals(List.of(first.url), heartbeat().peerUrls());
        }

        assertTrue(restored.hasError() && fromOldDisks.hasError());
        assertEquals("", first.findings());
    }

    @Test
    void heartbeatAllowsARestoreOnlyIfAllMembersWouldStayOut() {
        Node leader = start(OLD, Role.LEADER);
        leader.complete = false;
        pass(TIMING.renewal());
        assertFalse(heartbeat().restorable(), "a member has never responded");

        leader.complete = true;
        pass(TIMING.renewal());
        leader.complete = false;
        pass(TIMING.restoreAfter());
        assertTrue(heartbeat().restorable(), "a member is down");

        leader.obstacle = Optional.of(new Obstacle("b is too old", "upgrade it"));
        pass(TIMING.watch());
        assertFalse(heartbeat().restorable());
        assertTrue(leader.findings().contains("b is too old"));

        leader.obstacle = Optional.empty();
        pass(TIMING.restoreAfter());
        assertFalse(heartbeat().restorable(), "that member is down");
    }

    @Test
    void eitherSecretOfARotationVerifiesItAndTheDroppedOneDoesNot() {
        Node leader = start(OLD, Role.LEADER);
        pass(TIMING.watch());

        leader.secrets = new SecretRing(List.of(SECRET, NEXT_SECRET));
        pass(TIMING.watch());
        assertEquals(OLD, heartbeat().history());
        outsider.secrets = new SecretRing(List.of(NEXT_SECRET));
        assertEquals(OLD, heartbeat().history());

        leader.secrets = outsider.secrets;
        pass(TIMING.watch());
        outsider.secrets = new SecretRing(List.of(SECRET));
        assertInstanceOf(
                HeartbeatReading.Unverified.class, outsider.register.read().join());
    }

    private Node start(long history, Role role) {
        Node node = new Node(history, role);
        node.job.start();
        return node;
    }

    private void stopAfterHeartbeat(Node leader) {
        pass(TIMING.watch());
        leader.job.close();
    }

    private void claim() {
        Present last = present();
        var _ = outsider.register.replace(last, last.heartbeat().succeededBy(NEW, 1, List.of(), List.of()));
    }

    private Present present() {
        return assertInstanceOf(Present.class, outsider.register.read().join());
    }

    private ClusterHeartbeat heartbeat() {
        return present().heartbeat();
    }

    private void pass(Duration time) {
        long until = timeline.nanos() + time.toNanos();
        while (timeline.runNext(until)) {
            // The jobs run in these events.
        }
    }
}
